package standby

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/sources"
	"xinqiao/exchange/internal/supply/loads"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
)

func TestStandbyDeletesItsCopyWithTheUpload(t *testing.T) {
	t.Parallel()
	item := demodata.Catalogue("minzheng")[0]
	entry, err := json.Marshal([]exchange.CatalogueItem{item})
	check(t, err)
	offered := string(entry)
	withdrawn := strings.Replace(offered, `{`, `{"draft": true, `, 1)
	for name, c := range map[string]struct {
		catalogue, file                      string
		uploadStays, delivered, starts, goes bool
	}{
		"withdrawn":            {catalogue: withdrawn, file: "a.csv", goes: true},
		"redrafted":            {catalogue: offered, file: "b.csv", goes: true},
		"not published yet":    {catalogue: withdrawn, file: "a.csv", uploadStays: true},
		"still offered":        {catalogue: offered, file: "a.csv"},
		"delivered meanwhile":  {catalogue: withdrawn, file: "a.csv", delivered: true},
		"withdrawn while down": {catalogue: withdrawn, file: "a.csv", starts: true},
		"lost in a restore":    {catalogue: "[]", file: "a.csv"},
	} {
		t.Run(name, func(t *testing.T) {
			h, dir := newHost(t), t.TempDir()
			installed := sources.Installed{}
			follow := func(catalogue, file string) {
				h.Config.Catalogue = filepath.Join(dir, "catalogue.json")
				check(t, os.WriteFile(h.Config.Catalogue, []byte(catalogue), 0o600))
				h.Config.Sources = map[string]department.Config{"exports": {Tables: &export.Config{Dir: dir,
					Items: map[exchange.Item]export.Table{item.Item: {File: file}}}}}
				check(t, installed.DeleteUnread(h, h.Config))
			}
			path, content, modified := filepath.Join(dir, "a.csv"), []byte("a register"), time.Unix(1_700_000_000, 0)
			hash := h.ID.Engine.Sum(content)
			sum := fmt.Sprintf("%x", hash[:])
			check(t, os.WriteFile(path, content, 0o600))
			check(t, os.Chtimes(path, modified, modified))
			check(t, os.WriteFile(path+".sm3", fileedit.MarkedHash(sum, modified), 0o600))
			uploads := loads.NewUploads(h.Config.Vault, h.ID.Keys, nil)
			check(t, uploads.Put(hash, path))
			follow(offered, "a.csv")

			if !c.uploadStays {
				check(t, uploads.Delete(hash))
			}
			if c.delivered {
				check(t, os.WriteFile(path+".sm3", []byte(sum), 0o600))
			}
			if c.starts {
				clear(installed)
			}
			follow(c.catalogue, c.file)
			if left, _ := filepath.Glob(path + "*"); (len(left) == 0) != c.goes || len(left) == 1 {
				t.Errorf("%q are left", left)
			}
		})
	}
}
