package inspect

import (
	"conclave/engine/internal/scheduler"
	"conclave/engine/view"
)

// Routes returns the routing table of a node, or of all nodes for "". A node that is down has none.
// Until the directory is placed, every node routes by the directory itself.
func Routes(sched *scheduler.Scheduler, name string) (views []view.Route, err error) {
	nodes, err := selectNodes(sched, name)
	dir := sched.World.Shared.Directory
	for _, n := range nodes {
		if sched.World.Services.DirectoryNode == 0 && !scheduler.IsDown(n) {
			for _, d := range dir.All() {
				views = append(views, view.Route{
					Node: n.Name(), Range: d.ID.String(), From: d.Span.Lo, To: d.Span.Hi,
					Target: sched.World.Name(d.Node), Epoch: uint64(d.Epoch),
				})
			}
		}
		for _, e := range n.CachedRoutes() {
			if d := dir.ByID(e.Addr.Range); e.Target != 0 {
				views = append(views, view.Route{
					Node: n.Name(), Range: d.ID.String(), From: e.Span.Lo, To: e.Span.Hi,
					Target: sched.World.Name(e.Target), Epoch: uint64(e.Addr.Epoch),
					Stale: e.Target != d.Node || e.Addr.Epoch != d.Epoch,
				})
			}
		}
	}
	return views, err
}
