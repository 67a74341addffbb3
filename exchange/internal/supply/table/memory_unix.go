//go:build unix

package table

import "golang.org/x/sys/unix"

// reserve returns memory outside the heap, where the garbage collector would let as much garbage pile up beside it.
// Only the pages that are written take space.
func reserve(size int) (memory []byte, free func(), err error) {
	memory, err = unix.Mmap(-1, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	return memory, func() { _ = unix.Munmap(memory) }, err
}
