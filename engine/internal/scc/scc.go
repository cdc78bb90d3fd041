// Package scc finds the strongly connected components of a directed graph (Tarjan 1972).
package scc

// Graph is a directed graph whose vertices and edges are numbered from 0.
type Graph struct {
	NumVertices int32
	// Edges returns the numbers [first, end) of the edges that leave a vertex.
	Edges func(vertex int32) (first, end int32)
	// Target returns the vertex that an edge leads to, or -1 if the edge does not count.
	Target func(vertex, edge int32) int32
}

// Each calls done for each component, in reverse topological order. It uses an explicit stack,
// because a path can have millions of vertices.
func Each(g Graph, done func(vertices []int32)) {
	index, low := make([]int32, g.NumVertices), make([]int32, g.NumVertices)
	var stack []int32 // vertices whose component is not complete
	type visit struct{ vertex, edge, end int32 }
	var path []visit
	count := int32(0)
	enter := func(v int32) {
		count++
		index[v], low[v] = count, count
		stack = append(stack, v)
		first, end := g.Edges(v)
		path = append(path, visit{v, first, end})
	}
	const finished = int32(1) << 30
	for root := range g.NumVertices {
		if index[root] == 0 {
			enter(root)
		}
		for len(path) > 0 {
			top := &path[len(path)-1]
			v := top.vertex
			if top.edge < top.end {
				to := g.Target(v, top.edge)
				top.edge++
				switch {
				case to < 0: // the edge does not count
				case index[to] == 0:
					enter(to)
				default:
					low[v] = min(low[v], index[to])
				}
				continue
			}
			path = path[:len(path)-1]
			if len(path) > 0 {
				parent := path[len(path)-1].vertex
				low[parent] = min(low[parent], low[v])
			}
			if low[v] != index[v] {
				continue
			}
			first := len(stack) - 1
			for stack[first] != v {
				first--
			}
			for _, member := range stack[first:] {
				index[member] = finished // so that later edges to it cannot lower a low-link
			}
			done(stack[first:])
			stack = stack[:first]
		}
	}
}
