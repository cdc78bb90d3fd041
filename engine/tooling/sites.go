package tooling

// SiteItem is a key of a cluster of sites.
type SiteItem struct {
	Site       int // 0 is n2
	Key, Value string
	HasValue   bool
}
