//go:build long

package envelope

import (
	"crypto/rand"
	"fmt"
	"io"
	"runtime"
	"testing"

	"xinqiao/crypto/gm"
)

// pattern is a document that is nowhere in memory: it yields and checks bytes by
// their place.
type pattern struct{ at, size int64 }

//go:norace
func (p *pattern) Read(b []byte) (int, error) {
	if p.at == p.size {
		return 0, io.EOF
	}
	b = b[:min(int64(len(b)), p.size-p.at)]
	for i := range b {
		b[i] = byte((p.at + int64(i)) * 0x9e3779b1 >> 20)
	}
	p.at += int64(len(b))
	return len(b), nil
}

//go:norace
func (p *pattern) Write(b []byte) (int, error) {
	for i := range b {
		if b[i] != byte((p.at+int64(i))*0x9e3779b1>>20) {
			return i, fmt.Errorf("another byte at %d", p.at+int64(i))
		}
	}
	p.at += int64(len(b))
	return len(b), nil
}

// TestStreamsInConstantMemory seals 256 MiB into a pipe and opens them from it.
// It does not run beside other tests, so what is allocated meanwhile is its own:
// all of it, not only what is alive at once, stays below a hundredth.
func TestStreamsInConstantMemory(t *testing.T) {
	const size = 256 << 20
	to := newHolder(t, gm.Emmansun())
	s, err := NewSealer(gm.Emmansun(), rand.Reader, to.Recipient)
	if err != nil {
		t.Fatal(err)
	}
	in, out := io.Pipe()
	sealed := make(chan error, 1)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	go func() {
		w, err := s.NewWriter(out, nil)
		if err == nil {
			_, err = io.Copy(w, &pattern{size: size})
		}
		if err == nil {
			err = w.Close()
		}
		out.CloseWithError(err)
		sealed <- err
	}()
	r, err := NewReader(to.engine, to.ID, to, nil, in)
	if err != nil {
		t.Fatal(err)
	}
	var opened pattern
	if _, err := io.Copy(&opened, r); err != nil || opened.at != size {
		t.Errorf("opened %d bytes: %v", opened.at, err)
	}
	in.CloseWithError(io.ErrClosedPipe) // nothing hangs when reading stopped early
	if err := <-sealed; err != nil {
		t.Errorf("sealed: %v", err)
	}
	runtime.ReadMemStats(&after)
	if got := after.TotalAlloc - before.TotalAlloc; got > size/100 {
		t.Errorf("%d bytes were allocated for %d", got, size)
	}
}
