//go:build linux

package export

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/internal/diskmap"
	"xinqiao/exchange/internal/supply/source/quality"
)

const (
	cachedItem = "civil/marriage-record"
	cachedID   = "990102198808080037"
)

// cachedRegister is an export with every kind of irregular row, and a node that can be restarted on it.
type cachedRegister struct {
	*testing.T
	dir    string
	table  Table
	office source.Office
	cache  *IndexCache
	item   *source.Mapping
	opened Directory
}

func newCachedRegister(t *testing.T) *cachedRegister {
	r := &cachedRegister{T: t, dir: t.TempDir(),
		table: Table{About: exchange.Person, File: "r.csv", Subject: "id", Fields: map[exchange.Field]string{"v": "v"}},
		office: source.Office{Engine: gm.Emmansun(), Clock: time.Now, RowCounts: &source.RowCounts{},
			Items: []exchange.CatalogueItem{
				{Item: cachedItem, Fields: []exchange.CatalogueField{{Name: "v", Type: "text"}}}}}}
	r.cache = NewIndexCache(t.TempDir(), r.newKeys(), r.office.Engine, slog.New(slog.DiscardHandler))
	r.cache.program = func() ([]byte, error) { return []byte("one"), nil }
	r.export("canary", true)
	t.Cleanup(func() { _ = r.opened.Close() })
	return r
}

func (r *cachedRegister) must(errs ...error) {
	r.Helper()
	if err := errors.Join(errs...); err != nil {
		r.Fatal(err)
	}
}

func (r *cachedRegister) newKeys() source.LocalKeys {
	keys, err := keyring.Generate(r.office.Engine)
	r.must(err)
	return keys
}

// export always sets the same modification time.
func (r *cachedRegister) export(value string, withHash bool) {
	content := []byte("id,v,address\n" + cachedID + "," + value + "," + strings.Repeat("a", cacheFrom) + "\n" +
		"990205********0011,masked,\n9.90305E+17,rounded,\n,nobody's,990405197202020022\n" +
		"99010219900101001x,twice,\n99010219900101001X,#N/A,\n")
	path, at := filepath.Join(r.dir, "r.csv"), time.Unix(1e9, 0)
	r.must(os.WriteFile(path, content, 0o600), os.Chtimes(path, at, at))
	if withHash {
		r.must(os.WriteFile(path+".sm3", fmt.Appendf(nil, "%x", r.office.Engine.Sum(content)), 0o600))
	}
}

func (r *cachedRegister) path() string { return r.cache.path(cachedItem) }

func (r *cachedRegister) stored() []byte {
	b, _ := os.ReadFile(r.path()) // nil if there is none
	return b
}

func (r *cachedRegister) find(id string) (source.RecordSet, error) {
	return r.opened.FindAll(r.Context(), r.office.Items[0], id)
}

func (r *cachedRegister) open(cache *IndexCache) {
	r.must(r.opened.Close())
	config := &Config{r.dir, map[exchange.Item]Table{cachedItem: r.table}}
	item, err := source.Bind(cachedItem, config.Specs()[cachedItem], r.office, time.Second)
	r.must(err)
	opened, err := config.Open(r.office, []*source.Mapping{item}, cache)
	r.must(err)
	r.item = item
	r.opened = opened.(Directory)
}

func (r *cachedRegister) report() quality.Report {
	return r.item.CompleteReport(r.opened.Report(cachedItem), time.Now())
}

// restart reports whether the cached index was left as it was. It fails if any result differs without the cache.
func (r *cachedRegister) restart() (reused bool) {
	r.Helper()
	before := r.stored()
	var results [2][]any
	for i, cache := range []*IndexCache{nil, r.cache} {
		r.open(cache)
		for _, id := range []string{cachedID, "990205197101010011", "990305197202020022", "990405197202020022",
			"99010219900101001X", "990909195005050055"} {
			found, err := r.find(id)
			results[i] = append(results[i], found.Records, found.AsOf, fmt.Sprint(found.Doubt, err))
		}
		results[i] = append(results[i], r.report())
	}
	if !reflect.DeepEqual(results[0], results[1]) {
		r.Errorf("a fresh load gives\n%+v\nand the cache\n%+v", results[0], results[1])
	}
	return before != nil && bytes.Equal(before, r.stored()) // each build has new keys
}

func TestCachedIndexDependsOnAllInputs(t *testing.T) {
	t.Parallel()
	r := newCachedRegister(t)
	cache := r.cache
	for _, c := range []struct {
		name   string
		change func()
	}{
		{"first start", func() {}},
		{"same size and time", func() { r.export("CANARY", true) }},
		{"options", func() { r.table.Options = &source.Options{NotSubjects: []string{"address"}} }},
		{"catalogue", func() { r.office.Items[0].Fields[0].Type = "date" }},
		{"list", func() { r.office.Items[0].Params = []exchange.Param{{Name: "y", Field: "v"}} }},
		{"program", func() { cache.program = func() ([]byte, error) { return []byte("two"), nil } }},
		{"keyring", func() { cache.keys = r.newKeys() }},
		{"truncated", func() { r.must(os.Truncate(r.path(), 100)) }},
		{"crash while saving", func() { r.must(os.Rename(r.path(), r.path()+".new")) }},
		{"mapping", func() { r.table.Fields["v"] = "id" }},
		{"population", func() { r.office.Population = exchange.Real }},
	} {
		if c.change(); r.restart() || !r.restart() {
			t.Errorf("%s: want one rebuild, and then none", c.name)
		}
	}
	x := r.opened.exports[cachedItem]
	x.item.CellFormat.Zone = time.FixedZone(x.item.CellFormat.Zone.String(), 8*3600)
	if _, err := cache.load(x, x.loaded.Load().hash); err == nil {
		t.Error("the index outlives the rules of its time zone")
	}
}

func TestCachedIndexIsCheckedLikeANewOne(t *testing.T) {
	t.Parallel()
	r := newCachedRegister(t)
	r.restart()
	if slices.ContainsFunc([]string{"canary", cachedID[:6], "990205"},
		func(s string) bool { return bytes.Contains(r.stored(), []byte(s)) }) {
		t.Error("personal data is stored in clear")
	}
	r.must(r.item.Admit(source.LoadSize{Rows: 100, Stated: 100}))
	if !r.restart() || !r.report().Held {
		t.Error("want the same index, and a hold")
	}
	r.export("CANARY", false)
	r.restart()
	if _, err := r.find(cachedID); !errors.Is(err, source.ErrResponse) {
		t.Errorf("an export that does not match its hash: %v", err)
	}
}

func TestDamagedCachedPageIsRebuilt(t *testing.T) {
	t.Parallel()
	r := newCachedRegister(t)
	r.restart()
	damaged := r.stored()
	damaged[0] ^= 1
	r.must(os.WriteFile(r.path(), damaged, 0o600))
	r.open(r.cache)
	if _, err := r.find(cachedID); !errors.Is(err, diskmap.ErrStorage) {
		t.Errorf("the damaged page: %v", err)
	}
	if found, err := r.find(cachedID); err != nil || len(found.Records) != 1 || !r.restart() {
		t.Errorf("after the rebuild: %v", err)
	}
}

func TestCachedIndexIsDeleted(t *testing.T) {
	t.Parallel()
	r := newCachedRegister(t)
	cache := r.cache
	r.restart()
	if cache.Prune([]exchange.Item{cachedItem}); r.stored() == nil {
		t.Error("an index in use was deleted")
	}
	r.must(os.WriteFile(cache.path("other")+".new", nil, 0o600))
	cache.Prune(nil)
	r.must(os.Remove(cache.dir)) // fails unless it is empty
	r.restart()
	r.table.Subject = "missing"
	r.restart()
	r.must(os.Remove(cache.dir), os.WriteFile(cache.dir, nil, 0o600))
	r.table.Subject = "id"
	r.restart() // an unusable cache changes no result
}
