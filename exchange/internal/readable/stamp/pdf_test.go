package stamp

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/pdfcpu/pdfcpu/pkg/api"
	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/model"
)

const pdfType, ofdType = "application/pdf", "application/ofd"

func testLabel() Label {
	return Label{Code: "xinqiao:copy:" + strings.Repeat("0123456789abcdef", 4), Watermark: "仅供市住建局用于资格审核",
		Lines: []string{"接收部门：市住建局", "用途：<A&B>(\\)\x00", "事项：" + strings.Repeat("很长的名称", 12)}}
}

// writePDF numbers the objects from 1. The first is the catalog.
func writePDF(objects ...string) []byte {
	doc, xref := "%PDF-1.7\n", fmt.Sprintf("xref\n0 %d\n0000000000 65535 f \n", len(objects)+1)
	for i, o := range objects {
		xref += fmt.Sprintf("%010d 00000 n \n", len(doc))
		doc += fmt.Sprintf("%d 0 obj\n%s\nendobj\n", i+1, o)
	}
	return fmt.Appendf(nil, "%s%strailer\n<</Size %d/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF",
		doc, xref, len(objects)+1, len(doc))
}

// testPDF has a page for each set of entries. Its content paints beyond the page and leaves the graphics state changed.
func testPDF(pages ...string) []byte {
	const content = "0.8 g -2000 -2000 6000 6000 re f 0 g BT /F 20 Tf 60 100 Td (Certificate) Tj ET q 2 0 0 2 9 9 cm"
	objects := []string{"<</Type/Catalog/Pages 2 0 R>>", "",
		fmt.Sprintf("<</Length %d>>\nstream\n%s\nendstream", len(content), content)}
	kids := ""
	for _, entries := range pages {
		objects = append(objects, "<</Type/Page/Parent 2 0 R"+entries+">>")
		kids += fmt.Sprintf("%d 0 R ", len(objects))
	}
	objects[1] = fmt.Sprintf("<</Type/Pages/Kids[%s]/Count %d/MediaBox[0 0 595 842]"+
		"/Resources<</Font<</F<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>>>>>>>", kids, len(pages))
	return writePDF(objects...)
}

const drawn = "/Contents 3 0 R"

func oddPages() []string {
	return []string{drawn, drawn + "/Rotate 90", drawn + "/Rotate 180", "/Contents[3 0 R]/Rotate -90",
		drawn + "/MediaBox[0 0 243 153]", drawn + "/MediaBox[500 700 -50 -20]/CropBox[30 40 900 400]/Rotate 450",
		"/Resources<<>>/MediaBox[0 0 1191 842]/TrimBox[9 9 99 99]"}
}

// encrypted also moves the objects into object streams.
func encrypted(t *testing.T, doc []byte, userPassword string) []byte {
	t.Helper()
	conf := model.NewStatelessConfiguration()
	conf.UserPW, conf.OwnerPW = userPassword, "owner"
	var out bytes.Buffer
	if err := api.Encrypt(t.Context(), bytes.NewReader(doc), &out, conf); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestPDF(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("XDG_CONFIG_HOME", home)
	plain := testPDF(oddPages()...)
	for name, doc := range map[string][]byte{"plain": plain, "owner password": encrypted(t, plain, ""),
		"preamble": slices.Concat([]byte("\ufeff\r\n"), plain)} {
		original := bytes.Clone(doc)
		out, err := Apply(t.Context(), pdfType, doc, testLabel())
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if !bytes.Equal(doc, original) || !bytes.HasPrefix(out, original) {
			t.Errorf("%s: the original's bytes changed, which breaks a signature over them", name)
		}
		out = out[bytes.Index(out, []byte("%PDF-")):]
		file, err := api.ReadAndValidate(t.Context(), bytes.NewReader(out), model.NewStatelessConfiguration())
		if err != nil || file.PageCount != len(oddPages()) {
			t.Fatalf("%s: %v", name, err)
		}
		var text bytes.Buffer
		for _, r := range testLabel().Lines[0] {
			fmt.Fprintf(&text, "%04X", r)
		}
		for n := 1; n <= file.PageCount; n++ {
			page, _, _, err := file.PageDict(t.Context(), n, false)
			if err != nil {
				t.Fatal(err)
			}
			if content, err := file.PageContent(page, n); err != nil || !bytes.Contains(content, text.Bytes()) {
				t.Errorf("%s: page %d has no label: %v", name, n, err)
			}
		}
	}
	if files, err := os.ReadDir(home); err != nil || len(files) > 0 {
		t.Errorf("written to the home directory: %v, %v", files, err)
	}
}

func TestPDFRefusals(t *testing.T) {
	t.Parallel()
	const catalog = "<</Type/Catalog/Pages 2 0 R>>"
	good := testPDF(drawn)
	for name, c := range map[string]struct {
		doc  []byte
		want error
	}{
		"not a PDF":       {[]byte("%PDF-1.7 canary"), ErrDamaged},
		"truncated":       {good[:len(good)-20], ErrDamaged},
		"missing content": {testPDF("/Contents 5 0 R"), ErrDamaged},
		"no pages":        {testPDF(), ErrDamaged},
		"a cycle":         {writePDF(catalog, "<</Type/Pages/Kids[2 0 R]/Count 1>>"), ErrDamaged},
		"a huge page":     {testPDF("/MediaBox[0 0 99999999 9]"), ErrDamaged},
		"a password":      {encrypted(t, good, "secret"), ErrEncrypted},
		"the most pages":  {testPDF(slices.Repeat([]string{drawn}, maxPages)...), nil},
		"too many pages":  {testPDF(slices.Repeat([]string{drawn}, maxPages+1)...), ErrPages},
		"too large":       {make([]byte, maxSize+1), ErrTooLarge},
	} {
		if _, err := Apply(t.Context(), pdfType, c.doc, testLabel()); err != c.want {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
	if _, err := Apply(t.Context(), "image/png", good, testLabel()); err != ErrType {
		t.Errorf("an image: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Apply(ctx, pdfType, good, testLabel()); !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled: %v", err)
	}
}

// The watermark is drawn in the page's initial graphics state, whatever the content leaves behind.
func TestPDFWithUnbalancedContent(t *testing.T) {
	t.Parallel()
	for content, want := range map[string]nesting{
		"0.24 0 0 -0.24 0 842 cm q q BT (A) Tj ET": {open: 2},
		"Q Q Q 2 0 0 2 0 0 cm q":                   {open: 1, surplus: 3},
		"q(q \\) (q) q)Tj/q gs % q\nBI ID q EI Q":  {},
	} {
		var got nesting
		if got.add([]byte(content)); got != want {
			t.Errorf("%q: got %+v, want %+v", content, got, want)
		}
		out, err := Apply(t.Context(), pdfType, writePDF("<</Type/Catalog/Pages 2 0 R>>",
			"<</Type/Pages/Kids[3 0 R]/Count 1>>", "<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]/Contents 4 0 R>>",
			fmt.Sprintf("<</Length %d>>\nstream\n%s\nendstream", len(content), content)), testLabel())
		file, readErr := api.ReadAndValidate(t.Context(), bytes.NewReader(out), model.NewStatelessConfiguration())
		if err := errors.Join(err, readErr); err != nil {
			t.Fatal(err)
		}
		page, _, _, _ := file.PageDict(t.Context(), 1, false)
		stamped, err := file.PageContent(page, 1)
		var left nesting
		if left.add(stamped); err != nil || left != (nesting{}) {
			t.Errorf("%q: the stamped page is unbalanced: %+v, %v", content, left, err)
		}
	}
}

func FuzzNesting(f *testing.F) {
	f.Add([]byte("q (a\\) %\nBI ID x EI Q"))
	f.Fuzz(func(t *testing.T, content []byte) {
		var n nesting
		if n.add(content); n.open < 0 || n.open > bytes.Count(content, []byte("q")) {
			t.Errorf("%q: %+v", content, n)
		}
	})
}

func TestPDFSignatureBecomesAStamp(t *testing.T) {
	t.Parallel()
	out, err := Apply(t.Context(), pdfType, writePDF(
		"<</Type/Catalog/Pages 2 0 R/AcroForm<</Fields[4 0 R 5 0 R]/SigFlags 3>>/Perms<</DocMDP 6 0 R>>>>",
		"<</Type/Pages/Kids[3 0 R]/Count 1>>", "<</Type/Page/Parent 2 0 R/Annots[4 0 R]>>",
		"<</Subtype/Widget/FT/Sig/T(seal)/V 6 0 R/AP<<>>>>", "<</FT/Tx/T(name)/V(text)>>",
		"<</Type/Sig/ByteRange[0 1 2 3]/Contents<00>>>"), testLabel())
	if err != nil {
		t.Fatal(err)
	}
	file, err := readPDF(t.Context(), out)
	if err != nil {
		t.Fatal(err)
	}
	for object, want := range map[int]string{4: "<</AP<<>>/Subtype/Stamp>>",
		1: "<</AcroForm<</Fields[5 0 R]/SigFlags 0>>/Pages 2 0 R/Perms<<>>/Type/Catalog>>"} {
		if got := file.Table[object].Object.PDFString(); got != want {
			t.Errorf("object %d: %s", object, got)
		}
	}
}
