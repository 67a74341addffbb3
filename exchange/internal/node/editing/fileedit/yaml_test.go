package fileedit

import (
	"testing"

	"pgregory.net/rapid"
)

func TestInsertYAML(t *testing.T) {
	for before, want := range map[string]string{
		"a: 1 # c":                             "a: 1 # c\n\ns:\n  new:\n    k: v\n",
		"s: {} # c\na: 1\n":                    "s: # c\n  new:\n    k: v\na: 1\n",
		"---\ns:\n# c\na: 1\n":                 "---\ns:\n  new:\n    k: v\n# c\na: 1\n",
		"a: |\n  x\n\ns: {old: 一} # c\n":       "a: |\n  x\n\ns: {new: {k: v}, old: 一} # c\n",
		"\ufeff# \xc9\r\ns:\r\n    old: 1\r\n": "\ufeff# \xc9\r\ns:\r\n    new:\r\n      k: v\r\n    old: 1\r\n",
		"s: {new: 1}\n":                        "",
		"a: &x {old: 1}\ns: *x\n":              "",
	} {
		got, err := Insert([]byte(before), []string{"s", "new"}, Mapping{{"k", "v"}})
		if string(got) != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v; want %q", before, got, err, want)
		}
	}
	// Insert fails unless the text decodes to exactly what was inserted.
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringN(1, 12, -1).Draw(t, "text")
		if _, err := Insert([]byte("a: 1\n"), []string{"s"}, Mapping{{text, text}}); err != nil {
			t.Fatal(err)
		}
	})
}

func TestSetAndRemove(t *testing.T) {
	for before, want := range map[string][2]string{
		"s:\n  k: 1 # c\n  b: 2":                 {"s:\n  # c\n  k: [v]\n  b: 2\n", "s:\n  # c\n  b: 2\n"},
		"s:\r\n  k:\r\n  - a\r\n# d\r\nz: 1\r\n": {"s:\r\n  k: [v]\r\n# d\r\nz: 1\r\n", "s: {}\r\n# d\r\nz: 1\r\n"},
		"s: {一: 二, k: {a: 1}, z: 2} # c\n":       {"s: {一: 二, k: [v], z: 2} # c\n", "s: {一: 二, z: 2} # c\n"},
		"s: {a: 1, k: \"}\"}\n":                  {"s: {a: 1, k: [v]}\n", "s: {a: 1, }\n"},
		"s:\n  a: 1\n":                           {"s:\n  k: [v]\n  a: 1\n", ""},
		"s:\n  k: &x 1\nz: *x\n":                 {"", ""},
	} {
		set, setErr := Set([]byte(before), []string{"s", "k"}, []string{"v"})
		removed, err := Remove([]byte(before), []string{"s", "k"})
		if got := [2]string{string(set), string(removed)}; got != want {
			t.Errorf("%q: got %q (%v, %v), want %q", before, got, setErr, err, want)
		}
	}
}
