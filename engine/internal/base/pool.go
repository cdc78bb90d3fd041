package base

// Pool is a free list with deferred reuse. A struct passed to Free stays valid until the next
// Recycle, and only then can New return it again. The zero value is ready to use.
type Pool[T any] struct {
	all  []*T
	free int // all[:free] can be reused; the rest was freed since the last Recycle
}

// maxPooled limits the size of a pool. Further structs are left to the garbage collector.
const maxPooled = 1 << 12

// New returns a pointer to a zero T.
func (p *Pool[T]) New() *T {
	if p.free == 0 {
		return new(T)
	}
	p.free--
	t, last := p.all[p.free], len(p.all)-1
	p.all[p.free] = p.all[last]
	p.all = p.all[:last]
	return t
}

// Free returns a struct to the pool.
func (p *Pool[T]) Free(t *T) {
	if len(p.all) < maxPooled {
		p.all = append(p.all, t)
	}
}

// Recycle makes all freed structs available to New. They must no longer be in use.
func (p *Pool[T]) Recycle() {
	for ; p.free < len(p.all); p.free++ {
		var zero T
		*p.all[p.free] = zero
	}
	if Poison {
		*p = Pool[T]{}
	}
}

// Poison makes slabs and pools zero freed memory and never reuse it, which exposes a use after
// free. Only tests set it.
var Poison bool
