package sim

// A file grows by chunks of chunkSize bytes, so its contents are never copied. Only the first chunk
// starts smaller and grows by copying, which keeps many small disks cheap.
const (
	chunkBits  = 18
	chunkSize  = 1 << chunkBits
	firstChunk = 1 << 7
)

// ChunkPool is a free list of file chunks. Logs and checkpoints are created and deleted at similar
// sizes, and reusing memory costs a fifth of allocating it. The list is LIFO, because the latest
// chunk may still be in the CPU cache.
//
// All disks of a cluster share one pool, as their peaks do not coincide. Sharing saves 700 bytes of
// allocation per transfer compared with a small pool per disk.
type ChunkPool struct{ free [][]byte }

// maxFreeChunks limits a pool to 64 MiB, so that it does not keep the log of a bulk load for ever.
const maxFreeChunks = 64 << 20 / chunkSize

// get returns a chunk of at least size bytes with arbitrary contents. size is at most chunkSize.
func (c *ChunkPool) get(size int) []byte {
	if last := len(c.free) - 1; last >= 0 && size > firstChunk {
		chunk := c.free[last]
		c.free[last], c.free = nil, c.free[:last]
		return chunk
	}
	return make([]byte, size)
}

// put returns the full-size chunks to the pool.
func (c *ChunkPool) put(chunks [][]byte) {
	for _, chunk := range chunks {
		if len(chunk) == chunkSize && len(c.free) < maxFreeChunks {
			c.free = append(c.free, chunk)
		}
	}
}
