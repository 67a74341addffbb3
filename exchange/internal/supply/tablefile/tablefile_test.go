package tablefile_test

import (
	"bytes"
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/tablefile"
)

const sample = "area,id,note,_invalid\n990102,P1,a,\n990105001,,,id note\n"

func check(r io.Reader) (people []string, err error) {
	m := exchange.Manifest{Area: "990100", Columns: []exchange.Field{"area", "id", "note"}, Rows: 2, InvalidRows: 1}
	err = tablefile.Check(r, exchange.TableSpec{Area: "area", Person: "id"}, m, exchange.Real,
		func(ids []string) { people = append(people, ids...) })
	return people, err
}

func TestCheck(t *testing.T) {
	if people, err := check(strings.NewReader(sample)); err != nil || !slices.Equal(people, []string{"P1"}) {
		t.Fatal(people, err)
	}
	for cause, file := range map[string]string{
		"it is empty":       "",
		"other columns":     strings.Replace(sample, "note,", "name,", 1),
		"another area":      strings.Replace(sample, "990102", "990202", 1),
		"it has 1 rows":     strings.Replace(sample, "990102,P1,a,\n", "", 1),
		"it has 3 rows":     sample + "990102,P2,b,\n",
		"0 of them invalid": strings.Replace(sample, "id note", "", 1),
		"identifies nobody": strings.Replace(sample, "P1", "", 1),
		"line 2":            strings.Replace(sample, "P1", "P1,secret", 1),
	} {
		if _, err := check(strings.NewReader(file)); !errors.Is(err, tablefile.ErrMismatch) ||
			!strings.Contains(err.Error(), cause) {
			t.Errorf("want %q, got %v", cause, err)
		}
	}
	broken := errors.New("the connection broke")
	if _, err := check(io.MultiReader(strings.NewReader(sample[:30]), iotest.ErrReader(broken))); err != broken {
		t.Errorf("a failed read: %v", err)
	}
}

func TestCheckWithoutPersonColumn(t *testing.T) {
	m := exchange.Manifest{Columns: []exchange.Field{"note"}, Rows: 1}
	var people []string
	err := tablefile.Check(strings.NewReader("note,_invalid\n户主110105491231002,\n"), exchange.TableSpec{}, m,
		exchange.Real, func(ids []string) { people = append(people, ids...) })
	if err != nil || !slices.Equal(people, []string{"11010519491231002X"}) {
		t.Error(people, err)
	}
}

func FuzzCheck(f *testing.F) {
	f.Add(sample)
	f.Fuzz(func(t *testing.T, file string) {
		if _, err := check(strings.NewReader(file)); err != nil && !errors.Is(err, tablefile.ErrMismatch) {
			t.Fatal(err)
		}
	})
}

// Any text stays in its cell, starts no formula, and comes back once a leading apostrophe is removed.
func FuzzText(f *testing.F) {
	for _, text := range []string{"", "=1+1", "'a", "-", "@x", "a\n990202,P9,b,", `"`, " 甲,乙"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var file bytes.Buffer
		w, err := tablefile.NewWriter(&file, []exchange.CatalogueField{{Name: "note", Type: "text"}})
		if err := errors.Join(err, w.Write([]string{text}, []bool{false}), w.Flush()); err != nil {
			t.Fatal(err)
		}
		rows, err := csv.NewReader(&file).ReadAll()
		if err != nil || len(rows) != 2 || strings.IndexAny(rows[1][0], "=+-@\t\r") == 0 ||
			strings.TrimPrefix(rows[1][0], "'") != strings.ReplaceAll(text, "\r\n", "\n") {
			t.Fatalf("%q: %v", rows, err)
		}
	})
}
