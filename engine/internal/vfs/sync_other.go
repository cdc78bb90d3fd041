//go:build !linux

package vfs

func (f osFile) Check(size int64) error { return f.check(size) }
