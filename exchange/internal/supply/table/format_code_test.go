package table

import (
	"strings"
	"testing"
)

func FuzzParseFormat(f *testing.F) {
	f.Add(`"JZ"00\-#;[Red]0.0_);;@`)
	f.Fuzz(func(t *testing.T, code string) {
		format := parseFormat(code)
		if got := format.apply("7", false); format.number != nil && !strings.Contains(got, "7") {
			t.Errorf("%q loses the number: %q", code, got)
		}
		if got := format.applyText("text"); !strings.Contains(got, "text") {
			t.Errorf("%q loses the text: %q", code, got)
		}
	})
}
