package explore

// countPaths counts the paths to each state, in topological order. finite is false if the state
// graph has a cycle.
func (s *search) countPaths() (paths []float64, finite bool) {
	n := len(s.states)
	inDegree, paths := make([]int32, n), make([]float64, n)
	first := make([]int, n+1) // s.edges is sorted by source state
	for _, e := range s.edges {
		inDegree[e.to]++
		first[e.from+1]++
	}
	for i := range n {
		first[i+1] += first[i]
	}
	var ready []int32
	for i := range s.states {
		if s.states[i].parent < 0 && inDegree[i] == 0 {
			ready, paths[i] = append(ready, int32(i)), 1
		}
	}
	for done := 0; done < len(ready); done++ {
		from := ready[done]
		for _, e := range s.edges[first[from]:first[from+1]] {
			to := e.to
			paths[to] += paths[from]
			inDegree[to]--
			if inDegree[to] == 0 {
				ready = append(ready, to)
			}
		}
	}
	return paths, len(ready) == n
}
