package vault

import (
	"archive/zip"
	"bytes"
	"encoding/hex"
	"errors"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/attachment"
)

// partOf describes content as a file of the type, which it may not be.
func partOf(media string, content []byte) exchange.Part {
	e := gm.Emmansun()
	p := exchange.Part{Size: int64(len(content)), Type: media, CRC: crc32.ChecksumIEEE(content)}
	var hashes []byte
	for n := range p.Count() {
		sum := e.Sum(content[n*exchange.PieceSize:][:p.Length(n)])
		hashes = append(hashes, sum[:]...)
	}
	whole, list := e.Sum(content), e.Sum(hashes)
	p.Hash, p.Pieces = hex.EncodeToString(whole[:]), hex.EncodeToString(list[:])
	return p
}

func archive(t *testing.T, size int, names ...string) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, name := range names {
		header := &zip.FileHeader{Name: name}
		if size > 0 { // each compressor allocates a megabyte
			header.Method = zip.Deflate
		}
		w, err := z.CreateHeader(header)
		if err == nil {
			_, err = w.Write(make([]byte, size))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestPart(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	keys, err := keyring.Generate(e)
	if err != nil {
		t.Fatal(err)
	}
	v, err := Open(t.TempDir(), keys, e)
	if err != nil {
		t.Fatal(err)
	}
	const item exchange.Item = "civil/assistance-certificate"
	one, two := exchange.Subject{Kind: exchange.Person, ID: "990102199403120029"}, exchange.Subject{Kind: exchange.Person, ID: "990102199208250010"}
	scan := append([]byte("%PDF-1.7\n"), bytes.Repeat([]byte("scan "), exchange.PieceSize/2)...)
	p := partOf("application/pdf", scan)
	if said, err := attachment.Describe(e, bytes.NewReader(scan)); err != nil || said != p {
		t.Errorf("described as %v, not as %v: %v", said, p, err)
	}
	if err := v.PlacePart(one, item, p, bytes.NewReader(scan)); err != nil {
		t.Fatal(err)
	}
	var got []byte
	for n := range p.Count() {
		b, err := v.Piece(one, item, p, n)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, b...)
	}
	if p.Count() != 3 || !bytes.Equal(got, scan) {
		t.Errorf("%d bytes of %d come back", len(got), len(scan))
	}
	if _, err := v.Piece(two, item, p, 0); !errors.Is(err, source.ErrNoRecord) {
		t.Errorf("another person's file: %v", err)
	}
	for name, change := range map[string]func(p *exchange.Part){"size": func(p *exchange.Part) { p.Size-- }, "pieces": func(p *exchange.Part) { p.Pieces = p.Hash }, "checksum": func(p *exchange.Part) { p.CRC++ },
		"type": func(p *exchange.Part) { p.Type = "application/ofd" }} {
		said := p
		change(&said)
		if _, err := v.Piece(one, item, said, said.Count()); !errors.Is(err, source.ErrNoRecord) {
			t.Errorf("under another %s: %v", name, err)
		}
	}
	files, err := filepath.Glob(filepath.Join(v.dir.Path("."), "*", "*"+suffixPart))
	if err != nil || len(files) != 1 {
		t.Fatalf("%v: %v", files, err)
	}
	sealed, err := os.ReadFile(files[0])
	if err != nil || bytes.Contains(sealed, []byte("scan scan")) {
		t.Fatalf("the file lies in the clear: %v", err)
	}
	step := 4 + int(uint32(sealed[0])<<24|uint32(sealed[1])<<16|uint32(sealed[2])<<8|uint32(sealed[3]))
	swapped := append(append(append([]byte{}, sealed[step:2*step]...), sealed[:step]...), sealed[2*step:]...)
	for name, content := range map[string][]byte{"swapped pieces": swapped, "cut off": sealed[:step/2], "a changed byte": append([]byte{sealed[0], sealed[1], sealed[2], sealed[3], sealed[4] ^ 1}, sealed[5:]...)} {
		if err := os.WriteFile(files[0], content, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := v.Piece(one, item, p, 0); !errors.Is(err, lookup.ErrDamaged) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestPartRefused: nothing of a file stays that is not what it is said to be, or that could
// harm whoever opens it.
func TestPartRefused(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	keys, err := keyring.Generate(e)
	if err != nil {
		t.Fatal(err)
	}
	v, err := Open(t.TempDir(), keys, e)
	if err != nil {
		t.Fatal(err)
	}
	const ofd = "application/ofd"
	pdf := []byte("%PDF-1.7 a scan")
	good := partOf("application/pdf", pdf)
	shorter, longer, other, list, sum := good, good, good, good, good
	shorter.Size, longer.Size, sum.CRC = good.Size-1, good.Size+1, good.CRC+1
	other.Hash, list.Pieces = strings.Repeat("0", 64), strings.Repeat("0", 64)
	fine := archive(t, 10, "OFD.xml", "Doc_0/Document.xml")
	many := make([]string, 10_001) // one more than an archive may have
	for i := range many {
		many[i] = "d/" + hex.EncodeToString([]byte{byte(i >> 8), byte(i)})
	}
	lies := bytes.Replace(archive(t, 10, "OFD.xml"), []byte("PK\x05\x06\x00\x00\x00\x00\x01\x00\x01\x00"), []byte("PK\x05\x06\x00\x00\x00\x00\xff\xff\xff\xff"), 1)
	for name, c := range map[string]struct {
		p       exchange.Part
		content []byte
	}{
		"cut off":                   {longer, pdf},
		"longer than it says":       {shorter, pdf},
		"another file":              {other, pdf},
		"other pieces":              {list, pdf},
		"another checksum":          {sum, pdf},
		"a program":                 {partOf("application/x-executable", pdf), pdf},
		"a picture that is none":    {partOf("image/png", pdf), pdf},
		"a path out of it":          {partOf(ofd, archive(t, 1, "OFD.xml", "../../etc/passwd")), archive(t, 1, "OFD.xml", "../../etc/passwd")},
		"an absolute path":          {partOf(ofd, archive(t, 1, "OFD.xml", "/etc/passwd")), archive(t, 1, "OFD.xml", "/etc/passwd")},
		"a path of Windows":         {partOf(ofd, archive(t, 1, "OFD.xml", `..\boot.ini`)), archive(t, 1, "OFD.xml", `..\boot.ini`)},
		"an entry twice":            {partOf(ofd, archive(t, 1, "OFD.xml", "OFD.xml")), archive(t, 1, "OFD.xml", "OFD.xml")},
		"no document":               {partOf(ofd, archive(t, 1, "a.xml")), archive(t, 1, "a.xml")},
		"too many entries":          {partOf(ofd, archive(t, 0, many...)), archive(t, 0, many...)},
		"something behind it":       {partOf(ofd, append(fine[:len(fine):len(fine)], 0)), append(fine[:len(fine):len(fine)], 0)},
		"entries that there aren't": {partOf(ofd, lies), lies},
	} {
		if err := v.PlacePart(exchange.Subject{Kind: exchange.Person, ID: "990102199403120029"}, "civil/x-record", c.p,
			bytes.NewReader(c.content)); !errors.Is(err, attachment.ErrInvalid) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if left, err := os.ReadDir(v.dir.Path(".")); err != nil || len(left) > 0 {
		t.Errorf("%d files are left: %v", len(left), err)
	}
	if err := v.PlacePart(exchange.Subject{Kind: exchange.Person, ID: "990102199403120029"}, "civil/x-record", partOf(ofd, fine), bytes.NewReader(fine)); err != nil {
		t.Errorf("a document in order: %v", err)
	}
}
