package node_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
)

func TestSourceIndexLastsAsLongAsItsItem(t *testing.T) {
	t.Parallel()
	c, dir, item := nodetest.NewWorkday(t), t.TempDir(), demodata.Catalogue(demodata.Minzheng)[0]
	table := export.Table{About: exchange.Person, File: "r.csv", Subject: "id", Fields: map[exchange.Field]string{}}
	for _, f := range item.Fields {
		table.Fields[f.Name] = "v"
	}
	content := []byte("id,v,note\n" + recipient(0).ID + ",," + strings.Repeat("a", 256<<10) + "\n")
	check(t, os.WriteFile(filepath.Join(dir, "r.csv"), content, 0o600))
	check(t, os.WriteFile(filepath.Join(dir, "r.csv.sm3"), fmt.Appendf(nil, "%x", gm.Emmansun().Sum(content)), 0o600))
	run := func(sources map[string]department.Config) (stored []byte) {
		c.Configure = func(c *host.Config) { c.Sources = sources }
		c.Start(t, demodata.Minzheng)
		c.Stop(t, demodata.Minzheng)
		for _, path := range got(filepath.Glob(filepath.Join(c.Config(t, demodata.Minzheng).Data, "source-index", "*")))(t) {
			stored = append(stored, mustRead(t, path)...)
		}
		return stored
	}
	sources := map[string]department.Config{
		"exports": {Tables: &export.Config{Dir: dir, Items: map[exchange.Item]export.Table{item.Item: table}}}}
	if first := run(sources); first == nil || !bytes.Equal(first, run(sources)) {
		t.Error("the restart did not reuse the index")
	}
	if run(nil) != nil {
		t.Error("the index of a removed item is still there")
	}
}
