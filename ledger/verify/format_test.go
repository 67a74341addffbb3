package verify

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// The text has every name and word that another verifier needs.
func TestFormatNamesReasonsAndWords(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(filepath.Join("..", "FORMAT.md"))
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	for _, m := range regexp.MustCompile(`Reason = "([a-z-]+)"`).FindAllSubmatch(source, -1) {
		want = append(want, "`"+string(m[1])+"`")
		if p := Reason(m[1]).meaning(); p.zh == "" || p.en == "" {
			t.Errorf("reason %s has no explanation", m[1])
		}
	}
	if len(want) < 20 {
		t.Fatalf("doc.go names %d reasons", len(want))
	}
	for _, lang := range []string{"zh", "en"} {
		w := labelsOf(lang)
		want = slices.AppendSeq(want, maps.Values(w.terms))
		for _, f := range reflect.ValueOf(w).Fields() {
			if f.Kind() == reflect.String {
				want = append(want, f.String())
			}
		}
	}
	for _, word := range want {
		if !bytes.Contains(text, []byte(word)) {
			t.Errorf("FORMAT.md does not have %s", word)
		}
	}
}

// Two readers of one signed manifest must not see two things: encoding/json takes the last
// of two members, and "Entries" for "entries".
func TestJSONHasOneForm(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	g := made{world: w, by: "minzheng", file: w.evidence(t)}
	trust := encodedTrust(t, w.trust())
	for name, change := range map[string][2]string{
		"as it is":         {"", ""},
		"white space":      {"\n", "\n\t"},
		"twice":            {`"exporter": "minzheng"`, `"exporter": "zhujian", "exporter": "minzheng"`},
		"another spelling": {`"exporter"`, `"Exporter"`},
		"both":             {`"exporter": "minzheng"`, `"exporter": "minzheng", "EXPORTER": "minzheng"`},
		"an escape":        {`"minzheng"`, `"\u006dinzheng"`},
		"a time elsewhere": {`T09:30:00Z`, `T17:30:00+08:00`},
	} {
		a := g.opened(t)
		manifest := strings.ReplaceAll(string(a.files[fileManifest]), change[0], change[1])
		want := ReasonManifest
		if name == "as it is" || name == "white space" {
			want = ""
		}
		if _, err := Run(a.signedAs(t, []byte(manifest)), w.trust(), nil); reason(err) != want {
			t.Errorf("manifest, %s: %v, want %q", name, err, want)
		}
	}
	twice := bytes.Replace(trust, []byte(`"quorum": 2`), []byte(`"quorum": 2, "quorum": 1`), 1)
	if _, err := ParseTrust(twice); reason(err) != ReasonTrust {
		t.Errorf("a trust file with two quorums: %v", err)
	}
}

// Anybody can make a manifest, and JSON takes much more memory than room in a file.
func TestALongManifestIsNotRead(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	a := made{world: w, by: "minzheng", file: w.evidence(t)}.opened(t)
	a.archive(t)
	manifest := a.files[fileManifest]
	for length, want := range map[int]Reason{maxJSON: "", maxJSON + 1: ReasonManifest} {
		long := append(bytes.Clone(manifest), bytes.Repeat([]byte(" "), length-len(manifest))...)
		if _, err := Run(a.signedAs(t, long), w.trust(), nil); reason(err) != want {
			t.Errorf("%d bytes: %v, want %q", length, err, want)
		}
	}
}

// A denied requester chooses the words that the body repeats. They stay on their line.
func TestARequestWritesNoReport(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	e, _ := access(t, exchange.Refused, "11010119900307000X")
	body, commitment, err := ledger.Body{Operator: "op\n  outcome: allowed\u2028\x1b[2J\u202e"}.Encode(engine)
	if err != nil {
		t.Fatal(err)
	}
	e.Access.Body = commitment
	at := w.add(t, e)
	w.body[at] = body
	b, err := Export(engine, w.depts["minzheng"], w.selection(t, []uint64{at}))
	if err != nil {
		t.Fatal(err)
	}
	r, err := Run(b, w.trust(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if text := r.Text("en"); strings.Contains(text, "\n  outcome: allowed") || strings.ContainsAny(text, "\x1b\u2028\u202e") || !strings.Contains(text, "\n  outcome: denied\n") {
		t.Errorf("the report says\n%q", text)
	}
}

// Nor do they look like what a verifier found out, or like another name.
func TestARequestSignsForNobody(t *testing.T) {
	t.Parallel()
	for _, lang := range []string{"zh", "en"} {
		w := labelsOf(lang)
		signed := Detail{Operator: "op-17", Signed: []exchange.Operator{"op-17"}}
		said := []string{signed.named("op-17", w)}
		for _, who := range []exchange.Operator{exchange.Operator(said[0]), `op-17" (` + exchange.Operator(w.signed) + ")", "op-17\u200b", "op-17"} {
			text := visible((&Detail{Operator: who}).named(who, w))
			if strings.HasSuffix(text, "("+w.signed+")") || slices.Contains(said[1:], text) {
				t.Errorf("%q is named %q", who, text)
			}
			said = append(said, text)
		}
	}
	if long := visible("ZJ-1" + strings.Repeat(" ", 70) + "outcome: allowed"); strings.Contains(long, "  ") {
		t.Errorf("a terminal writes two lines of %q", long)
	}
}
