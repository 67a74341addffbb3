// Package copyfile reads the ZIP archive of an annotated copy and checks its structure.
package copyfile

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/node"
)

// Misused says for what else than its use a genuine copy was made; what a use leaves empty does not
// matter.
func Misused(made, use exchange.Annotation, now time.Time) (err error) {
	for what, wrong := range map[string]bool{"another department": use.Recipient != "" && made.Recipient != use.Recipient, "another purpose": use.Purpose != "" && made.Purpose != use.Purpose,
		"another matter":            use.Matter != "" && made.Matter != use.Matter,
		"a period that has expired": now.After(made.Until)} {
		if wrong {
			err = errors.Join(err, exchange.Errorf("the copy was made for %s", what))
		}
	}
	return err
}

// MaxNote limits each of a copy's notes, in bytes.
const MaxNote = 64 << 10

// Parts is what verifying a copy needs.
type Parts struct {
	Act      admin.CopyAct
	Holder   []byte
	Readable admin.ReadableAct // zero for a plain copy

	name         string
	offset, size int64 // of the original, which is stored uncompressed
}

// Read takes an annotated copy apart. It may be anybody's work: nothing of it is unpacked
// onto a disk, and no more is read than a copy has. Whatever a person could open in it has to be what
// the holder has signed.
func Read(name string) (c Parts, err error) {
	bad := func(why string) (Parts, error) {
		return c, exchange.Errorf("%s is not a valid annotated copy: %s", name, why)
	}
	file, err := os.Open(name)
	if err != nil {
		return c, exchange.Errorf("cannot open the copy %s: %w", name, errors.Unwrap(err))
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return bad(err.Error())
	}
	z, err := zip.NewReader(file, info.Size())
	if err != nil {
		return bad(err.Error())
	}
	const second, holder, plainFiles = 1, 4, 6
	if len(z.File) < plainFiles {
		return bad("it contains unexpected files")
	}
	if c.Act.Signed, err = ReadEntry(z.File[second], MaxNote); err != nil {
		return bad(err.Error())
	}
	notes, err := broker.NotesOf(c.Act.Signed)
	if err != nil {
		return bad(err.Error())
	}
	names := []string{}
	for i, note := range notes {
		if have, err := ReadEntry(z.File[i], MaxNote); err != nil || !bytes.Equal(have, note.Content) {
			return bad(note.Name + " does not match the signed content")
		}
		names = append(names, note.Name)
	}
	original, added := z.File[len(z.File)-1], z.File[holder+1:len(z.File)-1]
	if names = append(names, broker.AnnotationHolder); len(added) > 0 {
		names = append(names, node.ReadableNames(path.Ext(original.Name))...)
	}
	if !OnlyCopied(file, z.File, names, info.Size()) {
		return bad("it contains unexpected files")
	}
	if c.Holder, err = ReadEntry(z.File[holder], MaxNote); err != nil {
		return bad(err.Error())
	}
	if c.Act.File, err = hashEntry(original); err != nil {
		return bad(err.Error())
	}
	c.name = name
	c.size = int64(original.UncompressedSize64)
	if c.offset, err = original.DataOffset(); err != nil {
		return bad(err.Error())
	}
	if len(added) > 0 {
		if c.Readable, err = readReadable(c.Act.Signed, added); err != nil {
			return bad(err.Error())
		}
	}
	return c, nil
}

// Seals verifies the seals of the original; see node.CheckSeals.
func (c Parts) Seals(ctx context.Context, rootsFile string) (*exchange.SealReport, error) {
	file, err := os.Open(c.name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return node.CheckSeals(ctx, rootsFile, io.NewSectionReader(file, c.offset, c.size))
}

// readReadable reads the files of node.ReadableNames.
func readReadable(signed []byte, files []*zip.File) (a admin.ReadableAct, err error) {
	a.Signed, a.Name = signed, files[0].Name
	for i, to := range []*[]byte{&a.Statement, &a.Signature, &a.Certificate} {
		if *to, err = ReadEntry(files[1+i], MaxNote); err != nil {
			return a, err
		}
	}
	a.Hash, err = hashEntry(files[0])
	return a, err
}

func hashEntry(f *zip.File) (string, error) {
	r, err := f.Open()
	if err != nil {
		return "", err
	}
	defer r.Close()
	h := gm.Emmansun().NewHash()
	if n, err := io.Copy(h, io.LimitReader(r, exchange.MaxPart+1)); err != nil || n > exchange.MaxPart {
		return "", errors.New("the enclosed file is unreadable or too large")
	}
	return fmt.Sprintf("%x", h.Sum(nil)), nil
}

// OnlyCopied reports whether an archive has the notes, the file behind them, and room for nothing
// else: a second file of the same name is what some programs would open. Each name stands in the
// directory and in front of the file, and some go by the one, some by the other.
func OnlyCopied(archive io.ReaderAt, files []*zip.File, notes []string, size int64) bool {
	const local, central, end, descriptor = 30, 46, 22, 16 // APPNOTE 4.3, without what a copy does not use
	if len(files) != len(notes)+1 {
		return false
	}
	at := int64(0)
	for i, f := range files {
		name := "original" + path.Ext(f.Name)
		if i < len(notes) {
			name = notes[i]
		}
		begins, err := f.DataOffset()
		if gap := begins - at - local - int64(len(name)); err != nil || f.Name != name || len(f.Extra) > 0 || f.Method != zip.Store || gap != 0 && (i == 0 || gap != descriptor) {
			return false
		}
		have := make([]byte, len(name))
		if _, err := archive.ReadAt(have, begins-int64(len(name))); err != nil || string(have) != name {
			return false
		}
		at = begins + int64(f.UncompressedSize64)
		size -= central + int64(len(name))
	}
	rest := size - end - at
	return rest == 0 || rest == descriptor
}

// ReadEntry reads a file of a ZIP archive, up to a limit in bytes.
func ReadEntry(f *zip.File, most int64) ([]byte, error) {
	r, err := f.Open()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	b, err := io.ReadAll(io.LimitReader(r, most+1))
	if err == nil && int64(len(b)) > most {
		err = errors.New("its note is too long")
	}
	return b, err
}
