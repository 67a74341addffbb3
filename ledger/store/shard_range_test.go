package store

import (
	"io"
	"testing"
)

type countedFile struct {
	io.ReaderAt
	reads int
}

func (f *countedFile) ReadAt(p []byte, offset int64) (int, error) {
	f.reads++
	return f.ReaderAt.ReadAt(p, offset)
}

func TestRangeOfAShardIsReadInBlocks(t *testing.T) {
	t.Parallel()
	s, _, _ := sealedStore(t, Options{}, small+1, small)
	s.wg.Wait()
	sh := s.sealed()[0]
	file := &countedFile{ReaderAt: sh.file}
	sh.file = file
	defer func() { sh.file = file.ReaderAt }()
	noError(t, s.Leaves(0, small, func(uint64, []byte) error { return nil }))
	if file.reads != 2 {
		t.Errorf("%d reads for %d leaves, want one of the index and one of the records", file.reads, small)
	}
}
