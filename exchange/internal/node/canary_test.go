package node_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// canaries are what exchanges were about, in each form in which it could lie somewhere.
type canaries struct {
	begin [1 << 16]bool       // by its first two bytes: most of what is looked at is let go here
	forms map[uint64][]canary // by its first six
}

type canary struct {
	form []byte
	what string
}

// six leaves six bytes of eight.
const six = 1<<48 - 1

// zeros are what most of a file holds that is laid out and not written yet.
var zeros = string(make([]byte, 4096))

// add plants a text, and its hashes without a salt: there are so few identity numbers that
// whoever has the hash of one has the number.
func (c *canaries) add(text string) {
	c.spell("", []byte(text))
	var little, big []byte
	for _, u := range utf16.Encode([]rune(text)) {
		little, big = binary.LittleEndian.AppendUint16(little, u), binary.BigEndian.AppendUint16(big, u)
	}
	for _, b := range [][]byte{[]byte(text), []byte(text + "\n"), little, big} {
		sm3, sha := gm.Emmansun().Sum(b), sha256.Sum256(b)
		c.spell("SM3 ", sm3[:])
		c.spell("SHA-256 ", sha[:])
	}
}

// spell adds the forms in which bytes could hide from a plain search.
func (c *canaries) spell(what string, b []byte) {
	forms := map[string]string{"as it is": string(b), "in hexadecimal": hex.EncodeToString(b), "in hexadecimal capitals": strings.ToUpper(hex.EncodeToString(b))}
	for shift := range 3 {
		text := base64.RawStdEncoding.EncodeToString([]byte(strings.Repeat("x", shift) + string(b)))
		text = text[(shift*8+5)/6 : len(text)-1]
		forms["in base64, shift "+string(rune('0'+shift))] = text
		forms["in base64 for addresses, shift "+string(rune('0'+shift))] = strings.NewReplacer("+", "-", "/", "_").Replace(text)
	}
	for how, form := range forms {
		at := binary.LittleEndian.Uint64([]byte(form+"\x00\x00")) & six
		c.begin[at&0xffff] = true
		c.forms[at] = append(c.forms[at], canary{[]byte(form), what + how})
	}
}

// in names the forms that are in content.
//
//go:norace
func (c *canaries) in(content []byte) (found []string) {
	content = append(bytes.Clone(content), 0, 0)
	for at := 0; at+8 <= len(content); at++ {
		for len(content)-at > 2*len(zeros) && string(content[at:at+len(zeros)]) == zeros {
			at += len(zeros) - 8
		}
		if !c.begin[binary.LittleEndian.Uint16(content[at:])] {
			continue
		}
		for _, one := range c.forms[binary.LittleEndian.Uint64(content[at:])&six] {
			if bytes.HasPrefix(content[at:], one.form) {
				found = append(found, one.what)
			}
		}
	}
	return found
}

// planted are the canaries of what this network's exchanges were about.
func planted(t *testing.T) *canaries {
	t.Helper()
	c := &canaries{forms: map[uint64][]canary{}}
	for _, text := range []string{"ZJ-CANARY", "ZJ-CANARY-1", "ZJ-ARCHIVE", string(handler), string(reviewer), demo.WifeName, demo.UnmarriedName} {
		c.add(text)
	}
	for _, s := range []exchange.Subject{demo.Wife(), demo.Husband(), demo.Elder(), demo.Unmarried()} {
		c.add(s.ID)
	}
	for _, s := range []exchange.Subject{demo.Wife(), demo.Elder()} {
		for _, f := range recordOf(t, demodata.Minzheng, demodata.MarriageRecord, s).Fields {
			if len(f.Value) >= 6 { // shorter ones occur by chance
				c.add(f.Value)
			}
		}
	}
	return c
}

func (c *canaries) notIn(t *testing.T, where string, content []byte) {
	t.Helper()
	if found := c.in(content); len(found) > 0 {
		t.Errorf("%s holds canaries: %s", where, found)
	}
}

// notUnder looks through directories and files, and returns how many files with how many bytes there are.
func (c *canaries) notUnder(t *testing.T, roots ...string) (files, size int) {
	t.Helper()
	for _, root := range roots {
		for path, b := range nodetest.Files(t, root) {
			files, size = files+1, size+len(b)
			c.notIn(t, path, append([]byte(filepath.Base(path)+"\n"), b...))
		}
	}
	return files, size
}

// nothingInTheClear stops everything, so that all is on disk, and looks for what
// the exchanges were about in every file that the nodes have written, in every line that
// they have logged, in their metrics, and in the backup of one that was no party.
func (n *network) nothingInTheClear(t *testing.T) {
	t.Helper()
	look := planted(t)
	for _, dept := range n.All() {
		_, page := n.Call(t, dept, "GET", "/metrics", "", nil)
		look.notIn(t, "a page of metrics", page)
	}
	var backup bytes.Buffer
	if saved, err := n.Nodes[demodata.Weijian].Backup(t.Context(), admin.BackupRequest{Config: []byte("none")}, &backup); err != nil || saved.Entries == 0 {
		t.Fatal(saved, err)
	}
	look.notIn(t, "a backup", backup.Bytes())
	n.Stop(t, n.All()...)
	look.notIn(t, "the log", n.Log.Bytes())
	var roots []string
	for _, dept := range n.All() {
		roots = append(roots, filepath.Join(n.NodeDir(dept), "data"), filepath.Join(n.NodeDir(dept), "vault"))
	}
	if files, size := look.notUnder(t, roots...); files < 6*4 || size < 6<<15 {
		t.Errorf("only %d files with %d bytes were looked at", files, size)
	}
	// The search itself must be able to find something, at the very end as well.
	config, err := os.ReadFile(n.Site(demodata.Minzheng).Config)
	if err != nil || len(look.in(config)) == 0 {
		t.Errorf("the operator does not stand in the configuration: %v", err)
	}
	hash := sha256.Sum256([]byte(demo.Wife().ID))
	if len(look.in(append([]byte("last"), hash[:]...))) == 0 {
		t.Error("the hash of an identity number is not found")
	}
}

// nothingArchived looks in an archive, and in the sealed entries of all running nodes.
func (n *network) nothingArchived(t *testing.T, dir string) {
	t.Helper()
	roots := []string{dir}
	for _, dept := range n.Running() {
		roots = append(roots, filepath.Join(n.Config(t, dept).Data, "ledger.db.00000.shard"))
	}
	planted(t).notUnder(t, roots...)
}

func TestFilesReadsPastHoles(t *testing.T) {
	t.Parallel()
	f := got(os.Create(filepath.Join(t.TempDir(), "sparse")))(t)
	defer f.Close()
	check(t, f.Truncate(4<<20))
	for i, offset := range []int64{0, 1 << 20, 4<<20 - 6} {
		got(f.WriteAt([]byte("canary"), offset))(t)
		if n := bytes.Count(nodetest.Files(t, f.Name())[f.Name()], []byte("canary")); n != i+1 {
			t.Errorf("found %d of %d canaries", n, i+1)
		}
	}
}
