package rule

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
)

const plainRule = `rule: sample
item: civil/marriage
provider: minzheng
to: [{dept: zhujian, matters: [000725001000], roles: [case_handler]}]
purposes: [housing]
basis: [consent]
statute: [Act 7]
fields: {status: value}
retain: P30D
onward: deny
valid: {from: 2026-01-01, to: 2126-01-01}
examples: []
`

// A rule under another key than its item's would be invisible to decisions.
func FuzzRuleStandsUnderItsItem(f *testing.F) {
	for _, item := range []string{"item: civil/marriage", `item: "civil/marriage"`, "item:   civil/marriage # note",
		"item:\n  civil/marriage", "item: civil/marriage\r", "# item: civil/other\n\"item\": civil/marriage"} {
		f.Add([]byte(strings.Replace(plainRule, "item: civil/marriage", item, 1)))
	}
	f.Add([]byte("\ufeffitem: civil/marriage\n" + strings.Replace(plainRule, "item: civil/marriage\n", "", 1)))
	f.Fuzz(func(t *testing.T, text []byte) {
		if r, err := ReadRule("a.yaml", text); err == nil && itemOf("a.yaml", text) != r.Item {
			t.Fatalf("the rule for %s stands under %q", r.Item, itemOf("a.yaml", text))
		}
	})
}

func FuzzFilesIn(f *testing.F) {
	record := canon.MustMarshal(fileRecord{Name: "a.yaml", Text: []byte(plainRule)})
	f.Add(record)
	f.Add(slices.Concat(record, record))
	f.Add(make([]byte, 2*gm.HashSize))
	f.Fuzz(func(t *testing.T, data []byte) {
		if files, err := KindRules.FilesIn(data); err == nil {
			size := 0
			for name, text := range files {
				size += len(canon.MustMarshal(fileRecord{Name: name, Text: text}))
			}
			if size != len(data) {
				t.Fatalf("%d bytes hold records of %d", len(data), size)
			}
		}
		if files, err := KindRoster.FilesIn(data); err == nil && len(files[RosterFile]) < len(data) {
			t.Fatal("digests are lost")
		}
	})
}

func TestRootCoversEveryFile(t *testing.T) {
	e := gm.Emmansun()
	files := map[string][]byte{"a.yaml": []byte(plainRule), "b.yaml": []byte("not a rule")}
	signed, err := NewSignedInParts(e, Manifest{Kind: KindRules}, files)
	var m Manifest
	if err != nil || canon.Unmarshal(signed.Manifest, &m) != nil || !m.Covers(e, files) {
		t.Fatalf("the root does not cover its own files: %v", err)
	}
	for name, change := range map[string]func(map[string][]byte){
		"changed": func(f map[string][]byte) { f["b.yaml"] = []byte("not a rule\n") },
		"removed": func(f map[string][]byte) { delete(f, "b.yaml") },
		"added":   func(f map[string][]byte) { f["c.yaml"] = nil },
		"renamed": func(f map[string][]byte) {
			f["c.yaml"] = f["b.yaml"]
			delete(f, "b.yaml")
		},
	} {
		other := maps.Clone(files)
		change(other)
		if m.Covers(e, other) {
			t.Errorf("the root covers a bundle with a file %s", name)
		}
	}
}

func TestIsolatedRulesDoNotSpoilEachOther(t *testing.T) {
	read := func(replace ...string) policy.Rule {
		r, err := ReadRule("a.yaml", []byte(strings.NewReplacer(replace...).Replace(plainRule)))
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	b := Isolated(exchange.Dept("minzheng"), []policy.Rule{
		read("sample", "second"), // clashes with the next
		read("sample", "first"),
		read("sample", "foreign", "minzheng", "gongan", "marriage", "birth"),
		read("sample", "other", "marriage", "adoption"),
	})
	if len(b.Rules) != 2 || b.Rules[0].ID != "other" || b.Rules[1].ID != "first" {
		t.Errorf("rules in force: %+v", b.Rules)
	}
}
