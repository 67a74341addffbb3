//go:build e2e

package command

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/exchange/internal/demo/demodata"
)

// copiesGoWithTheirItems replaces and withdraws items whose exports item add has copied.
func (h *handmade) copiesGoWithTheirItems() {
	add := func(item, file string, flags ...string) {
		writeFile(h.t, filepath.Join(h.dir, file), "身份证号,姓名,年收入\n990102198808080037,测一,52000\n")
		h.run(slices.Concat(strings.Fields(`item add --config minzheng/node.yaml --field income=年收入 --allow income
			--to gongan --purpose housing-eligibility --matter 000725001000 --role case_handler --basis consent
			--title 收入 --class 收入 --updated monthly --grade general --sensitive none --privacy-assessment PIA-1
			--privacy-report charter.yaml --approval 民函1号 --secrets none`), flags, []string{item, "--file", file})...)
	}
	want := func(when, names string) {
		h.t.Helper()
		var wanted []string
		for name := range strings.FieldsSeq(names) {
			wanted = append(wanted, "minzheng/exports/"+name+".csv", "minzheng/exports/"+name+".csv.sm3")
		}
		if got := h.files("minzheng/exports/*.csv*"); !slices.Equal(got, wanted) {
			h.t.Fatalf("%s: the exports are %q, want %q", when, got, wanted)
		}
	}
	publish := func() { h.run("catalogue", "publish", "--config", holderConfig) }
	withdraw := func(item string) {
		path := filepath.Join(h.dir, "minzheng/catalogue.json")
		text, err := os.ReadFile(path)
		if err != nil {
			h.t.Fatal(err)
		}
		entry := `"item": "` + item + `"`
		writeFile(h.t, path, strings.Replace(string(text), entry, entry+`, "draft": true`, 1))
		publish()
	}
	for _, item := range []string{"civil/one", "civil/two", "civil/three"} {
		add(item, "a.csv")
	}
	publish()
	add("civil/one", "b.csv", "--replace")
	publish()
	withdraw("civil/two")
	want("while an item reads the copy", "a b")
	withdraw("civil/three")
	want("after the last of them is withdrawn", "b")
	h.run("source", "check", "--config", holderConfig)
	h.run("source", "reload", "--config", holderConfig)
	if metrics, err := h.get(demodata.Minzheng, "/metrics"); !strings.Contains(metrics, "\nxinqiao_source_silent 0\n") {
		h.t.Errorf("a withdrawn item without its export counts as a fault (%v)", err)
	}

	add("civil/one", "c.csv", "--replace")
	h.run("source", "reload", "--config", holderConfig)
	want("before the replacement is published", "b c")
	publish()
	want("after it is published", "c")

	delivered := filepath.Join(h.dir, "minzheng/exports/c.csv")
	writeFile(h.t, delivered+".sm3", h.run("sm", "hash", delivered))
	withdraw("civil/one")
	want("after a delivery of the same content", "c")
}
