package rowname

import (
	"maps"
	"testing"
)

func TestRowTravelsInTheText(t *testing.T) {
	row := Row{"unit": `<"a"}: 甲`, "month": "2026-03"}
	const named = `row {"month":"2026-03","unit":"<\"a\"}: 甲"}:`
	for text, want := range map[string]string{"": named, "少了\n两百": named + " 少了\n两百"} {
		wish, err := row.Before(text)
		gotRow, gotText := Cut(wish)
		if err != nil || wish != want || !maps.Equal(gotRow, row) || gotText != text {
			t.Errorf("%q is sent as %q, and read as %v and %q: %v", text, wish, gotRow, gotText, err)
		}
	}
	for _, wish := range []string{"", "row 3: too low", "row {}: x", "row null: x", `row {"a":1}: x`,
		`row {"a":"b"} x`} {
		if row, text := Cut(wish); row != nil || text != wish {
			t.Errorf("%q is read as %v and %q", wish, row, text)
		}
	}
}
