// Package roll reads the roll of a match from a department's table, and defines the file in which it travels.
//
// The file starts with a random salt of 32 bytes. One line for each person follows, in ascending order: the 18
// characters of the citizen number, the name, and a line feed.
package roll

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"strings"
	"unicode/utf8"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// MaxSize bounds a File, in bytes. A million people with Chinese names take 28 MB.
const MaxSize = 64 << 20

const (
	domain   = "xinqiao/roll/v1"
	saltSize = 32
	idSize   = 18
	maxName  = 200 // bytes
)

// A File is an encoded roll.
type File []byte

func newFile(people []entry) File {
	size := saltSize
	for _, p := range people {
		size += len(p.text) + 1
	}
	f := make(File, saltSize, size)
	rand.Read(f)
	for _, p := range people {
		f = append(f, p.text...)
		f = append(f, '\n')
	}
	return f
}

// Subject returns the commitment to a file of so many people.
func (f File) Subject(e gm.Engine, people int) exchange.Subject {
	count := binary.BigEndian.AppendUint32(nil, uint32(people))
	return exchange.RollSubject(people, e.Sum(gm.Preimage(domain, count), f))
}

// People yields each person's number and name, and calls pause in between. Those of a malformed line are empty.
func (f File) People(pause func()) iter.Seq2[string, string] {
	return func(yield func(id, name string) bool) {
		for line := range bytes.Lines(f[min(saltSize, len(f)):]) {
			pause()
			var id, name string
			if text, whole := strings.CutSuffix(string(line), "\n"); whole && len(text) > idSize {
				id = text[:idSize]
				name = text[idSize:]
			}
			if !yield(id, name) {
				return
			}
		}
	}
}

// Check fails unless the file is well-formed, and the one that the subject commits to. Its errors quote no line.
func (f File) Check(e gm.Engine, signed exchange.Subject, p exchange.Population, pause func()) error {
	people := 0
	previous := ""
	for id, name := range f.People(pause) {
		people++
		switch {
		case exchange.Subject{Kind: exchange.Person, ID: id}.Check(p) != nil:
			return fmt.Errorf("person %d has no valid citizen number, or no name", people)
		case len(name) > maxName || !utf8.ValidString(name):
			return fmt.Errorf("the name of person %d is malformed", people)
		case id <= previous:
			return fmt.Errorf("person %d is repeated or out of order", people)
		}
		previous = id
	}
	if f.Subject(e, people) != signed {
		return errors.New("its size or hash is not the one that the officers have signed")
	}
	return nil
}
