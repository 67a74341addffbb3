package stamp

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/seal"
	"xinqiao/exchange/internal/core/seal/sealtest"
)

const namespace = `="http://www.ofdspec.org/2016"`

// testOFD has two documents, with the ways in which writers differ.
func testOFD() map[string]string {
	gbk, _ := simplifiedchinese.GBK.NewEncoder().String(`<?xml version="1.0" encoding="GBK"?>` +
		`<x:Page xmlns:x` + namespace + `><x:Template TemplateID="7"/><x:Content/><!-- 证明 --></x:Page>`)
	return map[string]string{
		"OFD.xml": `<ofd:OFD xmlns:ofd` + namespace + `>
			<ofd:DocBody><ofd:DocRoot>Doc_0/Document.xml</ofd:DocRoot></ofd:DocBody>
			<ofd:DocBody><ofd:DocRoot> /Doc_1/Document.xml </ofd:DocRoot></ofd:DocBody></ofd:OFD>`,
		"Doc_0/Document.xml": "\ufeff" + `<?xml version="1.0"?><ofd:Document xmlns:ofd` + namespace + `><ofd:CommonData>
			<ofd:MaxUnitID>2</ofd:MaxUnitID><ofd:PageArea><ofd:PhysicalBox>0 0 210 140</ofd:PhysicalBox></ofd:PageArea>
			<ofd:PublicRes>PublicRes.xml</ofd:PublicRes><ofd:TemplatePage ID="7" BaseLoc="Tpl.xml"/></ofd:CommonData>
			<ofd:Pages><ofd:Page ID="1" BaseLoc="Pages/0.xml"/>
			<ofd:Page ID="2" BaseLoc="/doc_0\Pages\1.xml"/></ofd:Pages>
			<ofd:Annotations>Annots.xml</ofd:Annotations></ofd:Document>`,
		"Doc_0/PublicRes.xml": `<ofd:Res xmlns:ofd` + namespace + `>
			<ofd:Fonts><ofd:Font ID="3" FontName="楷体"/></ofd:Fonts></ofd:Res>`,
		"Doc_0/Tpl.xml": `<Page xmlns` + namespace + `>
			<Area><PhysicalBox>0 0 297 210</PhysicalBox></Area></Page>`,
		"Doc_0/Annots.xml": `<Annotations xmlns` + namespace + `><Annot ID="8"/></Annotations>`,
		"Doc_0/Pages/0.xml": `<ofd:Page xmlns:ofd` + namespace + `>
			<ofd:Area><ofd:PhysicalBox>0 0 86 54</ofd:PhysicalBox>
			<ofd:ApplicationBox>0 0 86 54</ofd:ApplicationBox></ofd:Area>
			<ofd:Content><ofd:Layer ID="9"><ofd:TextObject ID="10">
			<ofd:TextCode>证明</ofd:TextCode></ofd:TextObject></ofd:Layer></ofd:Content></ofd:Page>`,
		"Doc_0/Pages/1.xml": gbk,
		"Doc_1/Document.xml": `<Document xmlns` + namespace + `>
			<CommonData><PageArea><PhysicalBox>0 0 200 100</PhysicalBox>
			</PageArea></CommonData><Pages><Page ID="11" BaseLoc="../Doc_1/./0.xml"/></Pages></Document>`,
		"Doc_1/0.xml":     `<Page xmlns` + namespace + ` />`,
		"Doc_1/Res/a.png": "an image",
	}
}

func writeOFD(t testing.TB, files map[string]string) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		w, err := z.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store})
		if err == nil {
			_, err = io.WriteString(w, files[name])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(z.SetComment("a comment"), z.Close()); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func readOFD(t *testing.T, doc []byte) map[string]string {
	t.Helper()
	z, err := zip.NewReader(bytes.NewReader(doc), int64(len(doc)))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, f := range z.File {
		r, err := f.Open()
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}
		files[f.Name] = string(b)
	}
	return files
}

type testPage struct {
	Box    []string `xml:"http://www.ofdspec.org/2016 Area>PhysicalBox"`
	Layers []struct {
		Texts []struct {
			Font string `xml:",attr"`
			Code string `xml:"http://www.ofdspec.org/2016 TextCode"`
		} `xml:"TextObject"`
	} `xml:"http://www.ofdspec.org/2016 Content>Layer"`
}

func TestOFD(t *testing.T) {
	t.Parallel()
	before := testOFD()
	out, err := Apply(t.Context(), ofdType, writeOFD(t, before), testLabel())
	if err != nil {
		t.Fatal(err)
	}
	after := readOFD(t, out)
	for name, c := range map[string]struct{ box, resources string }{
		"Doc_0/Pages/0.xml": {"0 0 148.1667 ", "Doc_0/PublicRes.xml"},
		"Doc_0/Pages/1.xml": {"0 0 297 24", "Doc_0/PublicRes.xml"},
		"Doc_1/0.xml":       {"0 0 200 13", "Doc_1/StampRes.xml"},
	} {
		var p testPage
		if err := xml.Unmarshal([]byte(after[name]), &p); err != nil || len(p.Layers) == 0 {
			t.Fatalf("%s: %v", name, err)
		}
		texts := p.Layers[len(p.Layers)-1].Texts
		if len(p.Box) != 1 || !strings.HasPrefix(p.Box[0], c.box) || texts[0].Code != testLabel().Lines[0] ||
			!strings.Contains(texts[1].Code, "<A&B>") ||
			!strings.Contains(after[c.resources], `Font ID="`+texts[0].Font) {
			t.Errorf("%s: %+v", name, p)
		}
	}
	for name, want := range map[string]string{"Doc_0/Pages/0.xml": "证明", "Doc_0/Pages/1.xml": "证明",
		"Doc_0/PublicRes.xml": "楷体", "Doc_1/Document.xml": "<PublicRes>StampRes.xml<", "OFD.xml": before["OFD.xml"],
		"Doc_0/Annots.xml": before["Doc_0/Annots.xml"], "Doc_1/Res/a.png": "an image"} {
		if !strings.Contains(after[name], want) {
			t.Errorf("%s lacks %q", name, want)
		}
	}
	delete(after, "Doc_1/StampRes.xml") // another document declares the same resources
	ids := regexp.MustCompile(` ID="\d+"`).FindAllString(strings.Join(slices.Collect(maps.Values(after)), ""), -1)
	if slices.Sort(ids); len(slices.Compact(slices.Clone(ids))) != len(ids) {
		t.Errorf("an ID occurs twice: %v", ids)
	}
}

func TestOFDRefusals(t *testing.T) {
	t.Parallel()
	with := func(name, content string) []byte {
		files := testOFD()
		files[name] = content
		return writeOFD(t, files)
	}
	good := writeOFD(t, testOFD())
	locked := bytes.Clone(good)
	locked[bytes.Index(locked, []byte("PK\x01\x02"))+8] |= 1
	for name, c := range map[string]struct {
		doc  []byte
		want error
	}{
		"truncated":        {good[:len(good)/2], ErrDamaged},
		"a wrong checksum": {bytes.Replace(good, []byte("an image"), []byte("an imagE"), 1), ErrDamaged},
		"broken XML":       {with("Doc_1/0.xml", "<Page><canary></Page>"), ErrDamaged},
		"a missing page": {with("Doc_1/Document.xml",
			`<D><CommonData/><Pages><Page BaseLoc="9.xml"/></Pages></D>`), ErrDamaged},
		"no document":    {with("OFD.xml", "<OFD/>"), ErrDamaged},
		"two entries":    {with("/OFD.xml", "<OFD/>"), ErrDamaged},
		"a ZIP password": {locked, ErrEncrypted},
		"encrypted":      {with("Encryptions.xml", "<Encryptions/>"), ErrEncrypted},
		"deep nesting":   {with("Doc_1/0.xml", strings.Repeat("<a>", 1000)), ErrTooLarge},
		"too many pages": {with("Doc_1/Document.xml",
			"<D><CommonData/><Pages>"+strings.Repeat(`<Page BaseLoc="0.xml"/>`, maxPages)+"</Pages></D>"), ErrPages},
	} {
		if _, err := Apply(t.Context(), ofdType, c.doc, testLabel()); err != c.want {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

// FuzzOFD replaces one XML file. The result is a refusal, or a document that can be stamped again.
func FuzzOFD(f *testing.F) {
	files := testOFD()
	names := slices.Sorted(maps.Keys(files))
	for i, name := range names {
		f.Add(uint8(i), files[name])
	}
	f.Fuzz(func(t *testing.T, i uint8, content string) {
		changed := maps.Clone(files)
		changed[names[int(i)%len(names)]] = content
		label := Label{Code: "x", Lines: []string{"加注"}}
		out, err := Apply(t.Context(), ofdType, writeOFD(t, changed), label)
		if err != nil {
			return
		}
		if _, err := Apply(t.Context(), ofdType, out, label); err != nil {
			t.Error(err)
		}
	})
}

func TestOFDWithGBKNames(t *testing.T) {
	t.Parallel()
	const page = "Doc_1/\xd5\xfd\xb1\xbe/0.xml"
	files := testOFD()
	files[page] = files["Doc_1/0.xml"]
	files["Doc_1/Document.xml"] = strings.Replace(files["Doc_1/Document.xml"], "./0.xml", "正本/0.xml", 1)
	out, err := Apply(t.Context(), ofdType, writeOFD(t, files), testLabel())
	if err != nil || !strings.Contains(readOFD(t, out)[page], testLabel().Watermark) {
		t.Errorf("the page has no watermark: %v", err)
	}
}

func TestOFDSeals(t *testing.T) {
	t.Parallel()
	verify := func(doc []byte) seal.Result {
		r, err := seal.Verify(t.Context(), gm.Emmansun(), seal.Roots{}, bytes.NewReader(doc), int64(len(doc)))
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	sealer := sealtest.New(time.Now())
	doc := sealer.Seal(sealtest.Document())
	sealer.Picture = []byte("PK, a vector picture")
	sealer.Seal(doc)
	for _, intact := range []bool{true, false} {
		if !intact {
			doc.Replace(sealtest.Page, "1450", "9450")
		}
		label := testLabel()
		label.Seals = verify(doc.Zip())
		out, err := Apply(t.Context(), ofdType, doc.Zip(), label)
		if err != nil || verify(out).Verdict != exchange.SealNone || bytes.Contains(out, []byte("Signs/")) {
			t.Fatalf("a signature is left: %v", err)
		}
		content := strings.Join(slices.Collect(maps.Values(readOFD(t, out))), "")
		for _, mark := range []string{`Boundary="108 50 8 40" CTM="40 0 0 40 -8 0"`, "PNG picture", "〔测试专用章〕"} {
			if strings.Contains(content, mark) != intact {
				t.Errorf("%s is shown: want %t", mark, intact)
			}
		}
	}
}
