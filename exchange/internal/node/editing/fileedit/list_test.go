package fileedit

import (
	"strings"
	"testing"
)

var listEdits = map[string]string{ // the second entry is replaced
	"a: 1\n":                        "a: 1\n\nl:\n  - {id: new}\n",
	"l: [] # none\na: 1":            "# none\nl:\n  - {id: new}\na: 1\n",
	"l:\n# - {id: x}\na: 1\n":       "l:\n  - {id: new}\n# - {id: x}\na: 1\n",
	"l: [{id: 007}, {id: y}]\n":     "l:\n  - {id: 007}\n  - {id: new}\n",
	"\ufeffl:\n- {id: 甲}\n\na: 1\n": "\ufeffl:\n- {id: 甲}\n- {id: new}\n\na: 1\n",
	"l: # all\n  - id: x\n  # next\n  - id: y # why\n    r:\n    - 1\n\n  -\n    id: z\n# end\n": "l: # all\n" +
		"  - id: x\n  # next\n  # why\n  - {id: new}\n\n  -\n    id: z\n# end\n",
	"l: text\n":                     "",
	"l:\n- a\n- &b {x: 1}\nc: *b\n": "",
}

func replaceSecond(text string) ([]byte, error) {
	return EditList([]byte(text), "l", func(e Entry) bool { return e.Index == 1 }, Mapping{{"id", "new"}})
}

func TestEditList(t *testing.T) {
	t.Parallel()
	for text, want := range listEdits {
		for _, ending := range []string{"\n", "\r\n"} {
			got, err := replaceSecond(strings.ReplaceAll(text, "\n", ending))
			if string(got) != strings.ReplaceAll(want, "\n", ending) || (err != nil) != (want == "") {
				t.Errorf("%q became %q, %v", text, got, err)
			}
		}
	}
}

func FuzzEditList(f *testing.F) {
	for text := range listEdits {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if got, err := replaceSecond(text); err == nil && !strings.Contains(string(got), "- {id: new}") {
			t.Errorf("%q became %q", text, got)
		}
	})
}
