package table

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"
	"testing"
)

type parts = map[string]string

const (
	sheetPart   = "xl/s.xml"
	stringsPart = "xl/sharedStrings.xml"
	sharedCell  = `<c t="s"><v>0</v></c>`
)

func sheetOf(rows string) string {
	return `<sheetData><row><c t="str"><v>name</v></c></row>` + rows + `</sheetData>`
}

func pack(changed parts) *bytes.Reader {
	all := parts{"_rels/.rels": `<Relationship Type="officeDocument" Target="xl/workbook.xml"/>`,
		"xl/_rels/workbook.xml.rels": `<Relationship Id="1" Target="s.xml"/>`, stringsPart: "<si><t>a</t></si>",
		"xl/workbook.xml": `<sheet name="S" id="1"/>`, sheetPart: sheetOf("<row>" + sharedCell + "</row>")}
	maps.Copy(all, changed)
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for name, content := range all {
		part, _ := w.CreateHeader(&zip.FileHeader{Name: name})
		_, _ = io.WriteString(part, content)
	}
	_ = w.Close()
	return bytes.NewReader(out.Bytes())
}

// readParts has a small budget, so that small files exceed it.
func readParts(changed parts) error {
	file := pack(changed)
	r, err := openWorkbook(file, file.Size(), 8<<10, Options{CellCost: 64})
	for err == nil {
		_, err = r.Next()
	}
	return err
}

func TestWorkbookLimits(t *testing.T) {
	t.Parallel()
	times := strings.Repeat
	text := times("a", maxText/8)
	long, entries := "<si><t>"+text+"</t></si>", parts{}
	for i := range 80 {
		entries[fmt.Sprint(i, text[:60000])] = ""
	}
	for i, c := range []struct {
		want  string
		parts parts
	}{
		{"EOF", parts{stringsPart: times("<si/>", 50_000)}},
		{"shared strings", parts{stringsPart: times("<si><t>"+text[:stringBlock]+"</t></si>", 100)}},
		{"tag or text", parts{stringsPart: "<si><t>" + times(text, 9)}},
		{"tag or text", parts{"xl/styles.xml": times(`<a xmlns="`+text+`">`, 9)}},
		{"a cell of more", parts{stringsPart: "<si>" + times("<r><t>"+text+"</t></r>", 9)}},
		{"attributes", parts{stringsPart: "<si " + times(`a="" `, 2*maxAttributes)}},
		{"nested", parts{sheetPart: sheetOf("<row><c><f>" + times("<a>", 300))}},
		{"nested", parts{sheetPart: sheetOf("") + times("<a>", 300)}},
		{"styles", parts{"xl/styles.xml": "<cellXfs>" + times("<xf/>", 100)}},
		{"merged cells", parts{sheetPart: sheetOf("") + times(`<mergeCell ref="A1:A2"/>`, 500)}},
		{"relationships", parts{"_rels/.rels": times("<Relationship/>", 100)}},
		{"sheets", parts{"xl/workbook.xml": `<sheet id="1" name="` + text + `"/>`}},
		{"damaged", parts{"xl/workbook.xml": times(`<sheet id="1"/>`, 2)}},
		{"too many ZIP entries", entries},
		{"more rows", parts{sheetPart: sheetOf(times("<row>"+sharedCell+"</row>", 100))}},
		{"a row of more", parts{stringsPart: long, sheetPart: sheetOf("<row>" + times(sharedCell, 9))}},
		{"a row of more", parts{stringsPart: long, sheetPart: sheetOf(`<row><c s="0" t="s"><v>0</v></c>`),
			"xl/styles.xml": `<numFmts><numFmt formatCode="@@@@@@@@@@"/></numFmts><cellXfs><xf/></cellXfs>`}},
	} {
		if err := readParts(c.parts); !strings.Contains(err.Error(), c.want) {
			t.Errorf("case %d: got %v, want %q", i, err, c.want)
		}
	}
	file := pack(parts{stringsPart: long, sheetPart: sheetOf(times("<row>"+sharedCell+"</row>", 100))})
	r, err := Stream(file, file.Size(), Options{Columns: []string{"name"}})
	for err == nil {
		_, err = r.records.scan()
	}
	if !strings.Contains(err.Error(), "cells repeat") {
		t.Errorf("one long string in every row: %v", err)
	}
	if err := (&sheetScanner{grid: grid{total: maxSheetText}}).grow("a"); err == nil {
		t.Error("the text of a sheet is unlimited")
	}
	if _, err := ReadAll(io.MultiReader(pack(nil), bytes.NewReader(make([]byte, maxBuffered)))); err == nil {
		t.Error("a large workbook was read into memory")
	}
}

type failingFile struct{}

func (failingFile) ReadAt([]byte, int64) (int, error) { return 0, io.ErrClosedPipe }

func TestReadErrorIsNoDamage(t *testing.T) {
	if _, err := openWorkbook(failingFile{}, 100, maxRetained, Options{}); !errors.Is(err, io.ErrClosedPipe) {
		t.Error(err)
	}
}

func TestStringTable(t *testing.T) {
	t.Parallel()
	const count = 2000
	text := func(i int) string { return strings.Repeat(fmt.Sprint(i, "号"), []int{5000, 0, 1, 9, 0}[i%5]) }
	list, err := newStringTable()
	if err != nil {
		t.Fatal(err)
	}
	memory := budget(maxRetained)
	for i := range count {
		_ = list.add(text(i), &memory)
	}
	_ = list.flush(&memory)
	for n := range count {
		i := n * 7 % count
		if got, err := list.get(i); got != text(i) || err != nil || list.cached > stringCache+maxText {
			t.Fatalf("string %d: %.20q, %v, %d bytes cached", i, got, err, list.cached)
		}
	}
}

func TestLastIndex(t *testing.T) {
	for gap := 4080; gap < 4100; gap++ {
		if at, err := lastIndex(strings.NewReader("end"+strings.Repeat(" ", gap)+"end"), "end"); int(at) != gap+3 {
			t.Errorf("gap %d: %d, %v", gap, at, err)
		}
	}
}

func FuzzWorkbookParts(f *testing.F) {
	f.Add(stringsPart, "<si><r><t>_xD800_</t></r></si>")
	f.Add("xl/styles.xml", `<numFmts><numFmt formatCode="0"/></numFmts><cellXfs><xf/></cellXfs>`)
	f.Add("xl/workbook.xml", `<workbookPr date1904="1"/><sheet id="1"/>`)
	f.Add(sheetPart, sheetOf("")+`<mergeCell ref="A1:A2"/>`)
	f.Fuzz(func(_ *testing.T, name, content string) { _ = readParts(parts{name[:min(len(name), 99)]: content}) })
}

// BenchmarkManyStrings reads a workbook with a million shared strings, and reports the memory that they keep.
func BenchmarkManyStrings(b *testing.B) {
	var list strings.Builder
	for i := range 1_000_000 {
		fmt.Fprintf(&list, "<si><t>990102%012d</t></si>", i*i)
	}
	file := pack(parts{stringsPart: list.String()})
	for b.Loop() {
		r, err := Stream(file, file.Size(), Options{})
		if err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(float64(maxRetained-r.book.memory)/1e6, "kept-MB")
	}
}
