//go:build !unix

package table

func reserve(size int) (memory []byte, free func(), err error) {
	return make([]byte, size), func() {}, nil
}
