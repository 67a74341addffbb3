package verify

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// issuedStatement returns a statement that the demo's portal issued. People keep such files: never regenerate it.
func issuedStatement(t testing.TB) (string, Trust) {
	page, err := os.ReadFile("testdata/list-zh.html")
	if err != nil {
		t.Fatal(err)
	}
	raw, _ := os.ReadFile("testdata/list-trust.json")
	trust, err := ParseTrust(raw)
	if err != nil {
		t.Fatal(err)
	}
	return string(page), trust
}

func TestPrintableIsCheckedAsRead(t *testing.T) {
	t.Parallel()
	page, trust := issuedStatement(t)
	replace := func(old, with string) string { return strings.Replace(page, old, with, 1) }
	row := regexp.MustCompile(`<tr><th>记录号.*\n`).FindString(page)
	withoutProof, _, _ := strings.Cut(page, proofStart)
	for name, c := range map[string]struct {
		file string
		want Reason
	}{
		"as issued":            {page, ""},
		"sent by mail":         {strings.ReplaceAll(page+"\n", "\n", "\r\n"), ""},
		"another name":         {replace("住建为", "公安为"), ReasonReport},
		"another sentence":     {replace("已拒绝，没有提供", "已提供"), ReasonReport},
		"a dropped line":       {replace(row, ""), ReasonReport},
		"an added line":        {replace(row, row+row), ReasonReport},
		"a hidden line":        {replace("<style>", "<style>tr:last-child{display:none}"), ReasonReport},
		"text after the proof": {page + "<p>另有一次</p>", ReasonReport},
		"text in the proof":    {replace(proofEnd, "--><p>另有一次</p><!--"+proofEnd), ReasonContainer},
		"no proof":             {withoutProof, ReasonContainer},
	} {
		if r, err := rerun([]byte(c.file), trust, nil); r.Reason != c.want || r.Proven != (c.want == "") {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

// TestFormatOfNamedLists pins the texts and the kinds of line that the issued statement does not have.
func TestFormatOfNamedLists(t *testing.T) {
	page := Evidence{List: &AccessList{Names: ListNames{"department a": {ZH: "<b>甲\n"}}, Silent: []exchange.Dept{"b"},
		Omissions: []Omission{{"a", 1}}, Accesses: []ListedAccess{{Erased: true}, {MisuseBy: "a"},
			{Detail: &StatedDetail{Case: "<b>", Basis: "statutory_duty", Laws: []string{"<b>", "乙法"}, Area: "990100"}}},
	}}.html()
	if bytes.Contains(page, []byte("<b>")) {
		t.Errorf("a name became markup:\n%s", page)
	}
	golden.Value(t, "list-page-digest", gm.Emmansun().Sum(page, fmt.Append(nil, listTexts())))
}

func FuzzPrintable(f *testing.F) {
	page, trust := issuedStatement(f)
	f.Add(uint(0), "\ufeff")
	f.Add(uint(len(page)/2), "-->")
	f.Fuzz(func(t *testing.T, at uint, text string) {
		at %= uint(len(page) + 1)
		if r, _ := rerun([]byte(page[:at]+text+page[at:]), trust, nil); r.Proven && strings.Trim(text, " \r\n") != "" {
			t.Errorf("with %q at %d: %s", text, at, r)
		}
	})
}
