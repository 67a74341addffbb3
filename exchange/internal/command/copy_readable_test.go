package command

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/copyfile"
	"xinqiao/exchange/internal/core/seal/sealtest"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// readableRig is a cluster in which 民政 has issued a licence with a document.
type readableRig struct {
	*nodetest.Cluster
	original []byte
}

// twoPagePDF returns the sample certificate.
func twoPagePDF(t *testing.T) []byte {
	t.Helper()
	doc, err := os.ReadFile(filepath.Join("testdata", "certificate.pdf"))
	if err != nil {
		t.Fatal(err)
	}
	return doc
}

func newReadableRig(t *testing.T, doc []byte, settings ...string) readableRig {
	t.Helper()
	bin(t, "xinqiao") // the first call builds it
	c := nodetest.NewTLS13(t)
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		config := c.Site(dept).Config
		text, err := os.ReadFile(config)
		if err != nil {
			t.Fatal(err)
		}
		writeFile(t, config, string(text)+strings.Join(settings, "\n"))
	}
	c.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Zhujian, demodata.Renshe) // a quorum cosigns
	c.Ready(t)
	issuer := c.Clients[demodata.Minzheng]
	scan, err := issuer.SendFile(t.Context(), demo.Elder(), demodata.AssistanceCertificate, bytes.NewReader(doc),
		int64(len(doc)))
	if err == nil {
		_, err = issuer.IssueLicence(t.Context(), exchange.LicenceForm{Item: demodata.AssistanceCertificate,
			Subject: demo.Elder(), Type: "11990100MB1A000221001", Serial: "1", Fields: []exchange.LicenceField{
				{Field: "name", Value: "欧阳德顺"}, {Field: "household_size", Value: "2"},
				{Field: "monthly_amount", Value: "1450"}, {Field: "scan", Value: scan}}})
	}
	if err != nil {
		t.Fatal(err)
	}
	return readableRig{c, doc}
}

// ask returns the ID of a new exchange.
func (r readableRig) ask(t *testing.T, key string) string {
	t.Helper()
	people, err := demo.People()
	if err != nil {
		t.Fatal(err)
	}
	f, q := people.Housing(3)
	scan := exchange.View{Field: "scan", Mode: exchange.Value}
	f.Subject, f.Views = demo.Elder(), []exchange.ItemView{{Item: demodata.AssistanceCertificate, View: scan}}
	consent, err := r.Clients[demodata.Zhujian].Register(t.Context(), "readable-consent-"+key, f)
	if err != nil {
		t.Fatal(err)
	}
	q.Subject, q.Item, q.Views, q.Authority = f.Subject, demodata.AssistanceCertificate, []exchange.View{scan},
		consent.ID
	a, err := r.Clients[demodata.Zhujian].Ask(t.Context(), "readable-request-"+key, q)
	if err != nil || a.Outcome != exchange.Allowed {
		t.Fatalf("%+v: %v", a, err)
	}
	return a.ID
}

func (r readableRig) fetch(t *testing.T, want int, id, out string, flags ...string) {
	t.Helper()
	code, text := exits(t, "xinqiao", append([]string{"copy", "fetch", id, "scan", "--out", out,
		"--node", r.Site(demodata.Zhujian).URL, "--ca", filepath.Join(r.Dir, "web-ca.pem"),
		"--token-file", filepath.Join(r.NodeDir(demodata.Zhujian), "token")}, flags...)...)
	if code != want {
		t.Fatalf("fetch %v: exit code %d: %s", flags, code, text)
	}
}

// unpackCopy returns the names in a copy, in their order, and their contents.
func unpackCopy(t *testing.T, name string) (names []string, files map[string][]byte) {
	t.Helper()
	z, err := zip.OpenReader(name)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	files = map[string][]byte{}
	for _, f := range z.File {
		if files[f.Name], err = copyfile.ReadEntry(f, exchange.MaxPart); err != nil {
			t.Fatal(err)
		}
		names = append(names, f.Name)
	}
	return names, files
}

// changedCopy writes a copy again with other contents, and valid checksums.
func changedCopy(t *testing.T, name string, changes map[string][]byte) string {
	t.Helper()
	names, files := unpackCopy(t, name)
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, name := range names {
		if content, ok := changes[name]; ok {
			files[name] = content
		}
		w, err := z.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store})
		if err == nil {
			_, err = w.Write(files[name])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	out := filepath.Join(t.TempDir(), "changed.zip")
	if err := errors.Join(z.Close(), os.WriteFile(out, b.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	return out
}

func TestReadableCopy(t *testing.T) {
	t.Parallel()
	r := newReadableRig(t, twoPagePDF(t))
	id, out, otherOut := r.ask(t, "1"), filepath.Join(t.TempDir(), "scan.zip"), filepath.Join(t.TempDir(), "other.zip")
	r.fetch(t, 0, id, out, "--plain")
	if names, _ := unpackCopy(t, out); len(names) != 6 {
		t.Errorf("a plain copy has %v", names)
	}
	r.fetch(t, 0, id, out)
	if err := os.Truncate(out, 100+int64(len(r.original))); err != nil {
		t.Fatal(err)
	}
	r.fetch(t, 0, id, out)
	otherID := r.ask(t, "2")
	r.fetch(t, cli.ExitFailed, otherID, out) // it holds another copy
	r.fetch(t, 0, otherID, otherOut, "--readable")
	_, files := unpackCopy(t, out)
	_, other := unpackCopy(t, otherOut)
	if !bytes.Equal(files["original.pdf"], r.original) {
		t.Error("the original has changed")
	}
	hash := func(b []byte) []byte { return fmt.Appendf(nil, "%x", [gm.HashSize]byte(gm.Emmansun().Sum(b))) }
	for name, c := range map[string]struct {
		changes map[string][]byte
		want    int
	}{
		"unchanged":                {nil, 0},
		"the original for it":      {map[string][]byte{"readable.pdf": r.original}, cli.ExitUnverified},
		"another original":         {map[string][]byte{"original.pdf": files["readable.pdf"]}, cli.ExitUnverified},
		"the holder's certificate": {map[string][]byte{"recipient.pem": files["holder.pem"]}, cli.ExitUnverified},
		"a statement to match": {map[string][]byte{"readable.pdf": r.original, "readable.tbs": bytes.Replace(
			files["readable.tbs"], hash(files["readable.pdf"]), hash(r.original), 1)}, cli.ExitUnverified},
		"another copy's, signed": {map[string][]byte{"readable.pdf": other["readable.pdf"],
			"readable.tbs": other["readable.tbs"], "readable.sig": other["readable.sig"]}, cli.ExitUnverified},
	} {
		changed := changedCopy(t, out, c.changes)
		for flag, file := range map[string]string{"--config": r.Site(demodata.Zhujian).Config,
			"--root": filepath.Join(r.Dir, "ca", "root.pem")} {
			code, text := exits(t, "xinqiao", "copy", "check", changed, flag, file)
			if code != c.want || code == 0 && !strings.Contains(text,
				"xinqiao:copy:"+string(hash(files["annotation.tbs"]))) {
				t.Errorf("%s, %s: exit code %d: %s", name, flag, code, text)
			}
		}
	}
}

func TestReadableCopyOfOFD(t *testing.T) {
	t.Parallel()
	sealer := sealtest.New(time.Now())
	doc := sealer.Seal(sealtest.Document())
	roots := filepath.Join(t.TempDir(), "roots.pem")
	writeFile(t, roots, string(sealer.Roots))
	r := newReadableRig(t, doc.Zip(), "seal_roots: "+roots)
	out := filepath.Join(t.TempDir(), "scan.zip")
	r.fetch(t, 0, r.ask(t, "1"), out)
	root := filepath.Join(r.Dir, "ca", "root.pem")
	for want, flags := range map[string][]string{
		"intact and trusted": {"--config", r.Site(demodata.Zhujian).Config},
		"完好且可信":              {"--root", root, "--seal-roots", roots, "--lang", "zh"},
		`"unknown_maker"`:    {"--root", root, "--output", "json"},
	} {
		code, text := exits(t, "xinqiao", append([]string{"copy", "check", out}, flags...)...)
		if code != 0 || !strings.Contains(text, want) {
			t.Errorf("check %v: exit code %d: %s", flags, code, text)
		}
	}
	if code, text := exits(t, "xinqiao", "copy", "check", out+".missing", "--root", root); code != 3 ||
		!strings.Contains(text, "cannot open the copy") {
		t.Errorf("check a missing file: exit code %d: %s", code, text)
	}
	r.issueSealed(t, doc)
	names, files := unpackCopy(t, out)
	if !bytes.Equal(files["original.ofd"], r.original) {
		t.Fatalf("the original is not among %v", names)
	}
	readable := filepath.Join(t.TempDir(), "readable.ofd")
	writeFile(t, readable, string(files["readable.ofd"]))
	_, parts := unpackCopy(t, readable)
	for _, want := range []string{"接收部门：住建", "用途：住房保障资格核定", "有效期至：", "“测试专用章”：完好且可信"} {
		if !bytes.Contains(parts["Doc_0/Page.xml"], []byte(want)) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

// issueSealed offers a sealed document, under another type's name, before and after an edit.
func (r readableRig) issueSealed(t *testing.T, doc sealtest.Files) {
	form := filepath.Join(t.TempDir(), "form.json")
	writeFile(t, form, fmt.Sprintf(`{"item": %q, "subject": {"kind": "person", "id": %q}, "serial": "2",
		"type": "11990100MB1A000221001", "fields": [{"field": "name", "value": "测一"},
		{"field": "household_size", "value": "2"}, {"field": "monthly_amount", "value": "1450"}]}`,
		demodata.AssistanceCertificate, demo.Wife().ID))
	scan := filepath.Join(t.TempDir(), "scan.pdf")
	issue := func() (int, string) {
		writeFile(t, scan, string(doc.Zip()))
		return exits(t, "xinqiao", "licence", "issue", form, "--file", "scan="+scan,
			"--config", r.Site(demodata.Minzheng).Config)
	}
	if code, text := issue(); code != 0 || !strings.Contains(text, "intact and trusted") {
		t.Errorf("issue: exit code %d: %s", code, text)
	}
	table := filepath.Join(t.TempDir(), "licences.csv")
	writeFile(t, table, "subject,serial,scan\n"+demo.Wife().ID+",3,scan.pdf\n")
	if code, text := exits(t, "xinqiao", "licence", "import", table, "--item", string(demodata.AssistanceCertificate),
		"--type", "11990100MB1A000221001", "--config", r.Site(demodata.Minzheng).Config); code == 0 ||
		!strings.Contains(text, "licence issue --file scan=PATH") {
		t.Errorf("import an attachment: exit code %d: %s", code, text)
	}
	doc.Replace(sealtest.Page, "1450", "9450")
	if code, text := issue(); code == 0 || !strings.Contains(text, "“测试专用章”：签章后被改动（"+sealtest.Page) {
		t.Errorf("issue an edited file: exit code %d: %s", code, text)
	}
}
