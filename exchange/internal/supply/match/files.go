package match

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// A folder is the common prefix of the files that are deleted together.
type folder string

// A file is the common prefix of its chunks.
type file string

// accessFolder has the files that the erasure of an access deletes.
func accessFolder(holder exchange.Dept, entry ledger.ID) folder {
	return folder("a" + string(local.BodyKey(holder, entry)) + "\x00")
}

// matchFolder has what the requester has read from its own table.
func matchFolder(key []byte) folder { return folder("m" + string(key)) }

func (f folder) roll() file     { return file(f + "r") }
func (f folder) lines() file    { return file(f + "l") }
func (f folder) badLines() file { return file(f + "b") }
func (f folder) badNames() file { return file(f + "n") }
func (f folder) hits() file     { return file(f + "h") }
func (f folder) all() file      { return file(f) }

func (f folder) lockName() string { return "match\x00" + string(f) }

func (f file) key(chunk int) []byte { return binary.BigEndian.AppendUint32([]byte(f), uint32(chunk)) }

// files keeps large values among the encrypted records, which a standby replicates.
type files struct{ chunks records.Table[[]byte] }

func newFiles(db *records.DB) files {
	return files{records.NewTable[[]byte](db, "matchfile", records.UntilExpired, records.Deleted)}
}

// write commits each chunk by itself, so that it delays no exchange for long.
func (s files) write(f file, data []byte) error {
	for n, chunk := range slices.Collect(slices.Chunk(data, exchange.PieceSize)) {
		if err := s.chunks.Put(f.key(n), chunk); err != nil {
			return err
		}
	}
	return nil
}

func (s files) chunk(f file, n int) ([]byte, error) {
	chunk, found, err := s.chunks.Get(f.key(n))
	if err == nil && !found {
		err = &exchange.Error{Kind: exchange.Expired, Code: exchange.CodeExpired,
			Msg: "the data of this match has been deleted", Hint: hintRestart}
	}
	return chunk, err
}

// read returns a file of a known size.
func (s files) read(f file, size int) ([]byte, error) {
	data := make([]byte, 0, size)
	for n := range chunksOf(size) {
		chunk, err := s.chunk(f, n)
		if err != nil {
			return nil, err
		}
		data = append(data, chunk...)
	}
	if len(data) != size {
		return nil, fmt.Errorf("a stored file of a match has %d bytes instead of %d", len(data), size)
	}
	return data, nil
}

func chunksOf(size int) int { return exchange.Part{Size: int64(size)}.Count() }

// remove returns the changes that delete files.
func (s files) remove(list ...file) (changes []records.Change, err error) {
	for _, f := range list {
		if err := eachWithPrefix(s.chunks.Raw(), []byte(f), func(key []byte) {
			changes = append(changes, s.chunks.Unset(key))
		}); err != nil {
			return nil, err
		}
	}
	return changes, nil
}

func eachWithPrefix(table records.Unencrypted[[]byte], prefix []byte, visit func(key []byte)) error {
	return table.EachFrom(prefix, func(key, _ []byte) error {
		if !bytes.HasPrefix(key, prefix) {
			return records.ErrStop
		}
		visit(bytes.Clone(key))
		return nil
	})
}
