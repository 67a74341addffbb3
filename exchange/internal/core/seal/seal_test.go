package seal

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/asn1"
	"encoding/base64"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/seal/sealtest"
)

const (
	page, listFile     = sealtest.Page, sealtest.List
	description, value = sealtest.Description, sealtest.Value
)

type (
	files  = sealtest.Files
	sealer = sealtest.Sealer
)

// newSealer works in the past: what counts is the time of signing.
func newSealer(t testing.TB) (sealer, Roots) {
	t.Helper()
	s := sealtest.New(time.Now().AddDate(-1, 0, 0))
	roots, err := ParseRoots(s.Roots)
	if err != nil {
		t.Fatal(err)
	}
	return s, roots
}

func verify(t testing.TB, roots Roots, doc []byte) Result {
	t.Helper()
	r, err := Verify(t.Context(), gm.Emmansun(), roots, bytes.NewReader(doc), int64(len(doc)))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func expect(t *testing.T, name string, r Result, want fault) {
	t.Helper()
	f := r.Findings[0]
	text := strings.NewReplacer("FILE", want.file, "SIGNER", f.Signer, "MAKER", f.Maker).Replace(want.reason.text().EN)
	if r.Verdict != want.reason.verdict() || !strings.Contains(f.EN, text) ||
		(Refusal(&r.SealReport) != nil) != (r.Verdict == exchange.SealChanged) {
		t.Errorf("%s: %s; want %s (%s)", name, f.EN, want.reason.verdict(), text)
	}
}

func TestTrust(t *testing.T) {
	t.Parallel()
	base, roots := newSealer(t)
	other, _ := newSealer(t) // its CAs have the same names
	digest := gm.Emmansun().Sum(base.Signer.Cert)
	for name, c := range map[string]struct {
		change func(*sealer)
		want   reason
	}{
		"trusted":          {func(*sealer) {}, sound},
		"listed by digest": {func(s *sealer) { s.Listed = []any{"sm3", digest[:]} }, sound},
		"another digest":   {func(s *sealer) { s.Listed = []any{"sm3", digest[1:]} }, signerUnlisted},
		"not listed":       {func(s *sealer) { s.Signer = s.Maker }, signerUnlisted},
		"forged seal":      {func(s *sealer) { s.Maker.Key = other.Maker.Key }, makerSignature},
		"foreign maker":    {func(s *sealer) { s.Maker = other.Maker }, noChain},
		"foreign signer":   {func(s *sealer) { s.Signer, s.Listed = other.Signer, other.Listed }, noChain},
		"expired seal":     {func(s *sealer) { s.Until = s.At.Add(-time.Hour) }, outOfDate},
		"early use":        {func(s *sealer) { s.From = s.At.Add(time.Hour) }, outOfDate},
		"expired certificates": {func(s *sealer) {
			s.At = s.At.AddDate(0, 1, 0)
			s.Until = s.At
		}, outOfDate},
		"later version": {func(s *sealer) { s.Version = 6 }, otherForm},
	} {
		for _, version := range []int{1, 4, 5} {
			s := base
			s.Version = version
			c.change(&s)
			expect(t, name, verify(t, roots, s.Seal(sealtest.Document()).Zip()), fault{reason: c.want})
		}
	}
	expect(t, "no roots", verify(t, Roots{}, base.Seal(sealtest.Document()).Zip()), fault{reason: noChain})
	expect(t, "two seals", verify(t, roots, other.Seal(base.Seal(sealtest.Document())).Zip()), fault{reason: noChain})
	expect(t, "no seal", verify(t, roots, sealtest.Document().Zip()), fault{reason: unsealed})
	if Refusal(new(Report(exchange.SealFinding{}))) == nil {
		t.Error("the zero verdict is accepted")
	}
	for _, file := range [][]byte{nil, cert.EncodePEM(base.Signer.Cert), cert.EncodePEM(roots.cas[1].FullBytes)} {
		if _, err := ParseRoots(file); err == nil {
			t.Errorf("accepted as roots: %s", file)
		}
	}
}

type step = func(files)

func set(name, content string) step { return func(f files) { f[name] = content } }
func remove(name string) step       { return func(f files) { delete(f, name) } }

func replace(name, old, text string) step { return func(f files) { f.Replace(name, old, text) } }

func editAndRehash(f files) {
	old := f.Hash(page)
	f.Replace(page, "1450", "9450")
	f.Replace(description, old, f.Hash(page))
}

func TestChanges(t *testing.T) {
	t.Parallel()
	s, roots := newSealer(t)
	sealWithout := func(names ...string) step {
		return func(f files) {
			s := s
			s.Omit = names
			s.Seal(f)
		}
	}
	all := sealWithout()
	loose := sealWithout("OFD.xml", listFile)
	edit := replace(page, "1450", "9450")
	method := replace(description, "1.2.156.10197.1.401", keyedSM3)
	flip := func(f files) { f[value] = f[value][:len(f[value])-4] + "flip" }
	plain := replace(listFile, "'Seal'", "'Sign'")
	bare := set(value, strings.Repeat("\x01", 64))
	annotate := func(f files) {
		f["Doc_0/Annots.xml"] = "<Annotations><Page><FileLoc>A.xml</FileLoc></Page></Annotations>"
		f["Doc_0/A.xml"] = "<PageAnnot/>"
	}
	second := func(f files) {
		f["D.xml"] = f["Doc_0/Document.xml"]
		f.Replace("OFD.xml", "<DocBody>", "<DocBody><DocRoot>D.xml</DocRoot></DocBody><DocBody>")
	}
	for name, c := range map[string]struct {
		steps []step
		want  fault
	}{
		"three seals":   {[]step{all, all, all}, fault{}},
		"loose":         {[]step{loose, loose}, fault{}},
		"zipped again":  {[]step{all, set("Doc_0/", ""), set("__MACOSX/._OFD.xml", "x")}, fault{}},
		"two documents": {[]step{second, all}, fault{}},
		"base64": {[]step{all, func(f files) { f[value] = base64.StdEncoding.EncodeToString([]byte(f[value])) }},
			fault{}},

		"edited":               {[]step{all, edit}, fault{edited, page}},
		"edited between seals": {[]step{all, edit, all}, fault{edited, page}},
		"removed":              {[]step{all, remove(page)}, fault{missing, page}},
		"rehashed":             {[]step{all, editAndRehash}, fault{edited, description}},
		"bad signature":        {[]step{all, flip}, fault{badSignature, value}},
		"no value":             {[]step{all, remove(value)}, fault{missing, value}},
		"truncated value":      {[]step{all, func(f files) { f[value] = f[value][:512] }}, fault{missing, value}},
		"no description":       {[]step{all, remove(description)}, fault{missing, description}},
		"cut description":      {[]step{all, set(description, "<Signature>")}, fault{missing, description}},
		"empty description": {[]step{all, replace(description, "<SignedInfo>", "<SignedInfo/><SignedInfo>")},
			fault{missing, description}},
		"no list":           {[]step{all, remove(listFile)}, fault{missing, listFile}},
		"emptied list":      {[]step{all, set(listFile, "<Signatures/>")}, fault{unlisted, description}},
		"list not named":    {[]step{all, replace("OFD.xml", "/"+listFile, "")}, fault{unlisted, description}},
		"edited list":       {[]step{all, plain}, fault{edited, listFile}},
		"broken entry":      {[]step{all, set("OFD.xml", "<")}, fault{missing, "OFD.xml"}},
		"other case":        {[]step{all, set("doc_0/page.xml", "")}, fault{ambiguous, page}},
		"other slash":       {[]step{all, set(`Doc_0\Page.xml`, "")}, fault{ambiguous, page}},
		"added annotation":  {[]step{all, annotate}, fault{added, "Doc_0/A.xml"}},
		"added document":    {[]step{loose, second}, fault{added, "D.xml"}},
		"uncovered page":    {[]step{sealWithout(page)}, fault{added, page}},
		"hidden by junk":    {[]step{loose, editAndRehash, plain, set(value, "\x30\x00")}, fault{missing, value}},
		"hidden by method":  {[]step{all, edit, method, flip}, fault{edited, page}},
		"hidden by size":    {[]step{all, set(value, strings.Repeat(" ", maxParsed+1))}, fault{tooLarge, value}},
		"signed and edited": {[]step{loose, plain, bare, edit}, fault{edited, page}},

		"only signed":      {[]step{loose, plain, bare}, fault{reason: noSeal}},
		"uncovered image":  {[]step{all, set("a.png", "")}, fault{partial, "a.png"}},
		"sealed later":     {[]step{all, annotate, all}, fault{partial, "Doc_0/A.xml"}},
		"reformatted list": {[]step{all, replace(listFile, "'1'", `"1"`), all}, fault{rewritten, listFile}},
		"unsealed, broken": {[]step{remove(listFile), set("OFD.xml", "<")}, fault{reason: unreadable}},
	} {
		for _, s.Version = range []int{1, 4, 5} {
			f := sealtest.Document()
			for _, do := range c.steps {
				do(f)
			}
			expect(t, name, verify(t, roots, f.Zip()), c.want)
		}
	}
}

func TestArchive(t *testing.T) {
	t.Parallel()
	s, roots := newSealer(t)
	doc := s.Seal(sealtest.Document()).Zip()
	renamed := bytes.Replace(doc, []byte(page), []byte("Doc_0/Else.xml"), 1)
	expect(t, "local name", verify(t, roots, renamed), fault{ambiguous, "Doc_0/Else.xml"})
	expect(t, "prefixed", verify(t, roots, append(files{page: "9450"}.Zip(), doc...)), fault{ambiguous, page})

	z, err := zip.NewReader(bytes.NewReader(doc), int64(len(doc)))
	if err != nil {
		t.Fatal(err)
	}
	var bomb bytes.Buffer
	w := zip.NewWriter(&bomb)
	for _, f := range z.File {
		if f.Name == page {
			f.UncompressedSize64 = 900 << 20
		}
		err = errors.Join(err, w.Copy(f))
	}
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	expect(t, "bomb", verify(t, roots, bomb.Bytes()), fault{tooLarge, page})

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if r, err := Verify(ctx, gm.Emmansun(), roots, bytes.NewReader(doc), int64(len(doc))); err == nil {
		t.Errorf("a failed read gives the verdict %s", r.Verdict)
	}
}

// FuzzVerify replaces one file, or the whole archive. Only the signature value has several intact forms.
func FuzzVerify(f *testing.F) {
	s, _ := newSealer(f)
	doc := s.Seal(sealtest.Document())
	names := slices.Sorted(maps.Keys(doc))
	for i, name := range names {
		f.Add(uint8(i), []byte(doc[name]))
	}
	for _, s.Version = range []int{1, 5} {
		f.Add(uint8(slices.Index(names, value)), []byte(s.Sign(doc[description])))
	}
	s, _ = withNames(f, s, text(asn1.TagIA5String, "测试"))
	f.Add(uint8(slices.Index(names, value)), []byte(s.Sign(doc[description])))
	f.Add(uint8(len(names)), s.Seal(maps.Clone(doc)).Zip())
	f.Fuzz(func(t *testing.T, i uint8, content []byte) {
		if int(i) >= len(names) {
			verify(t, Roots{}, content)
			return
		}
		name := names[i]
		changed := maps.Clone(doc)
		changed[name] = string(content)
		r := verify(t, Roots{}, changed.Zip())
		if r.Verdict == exchange.SealTrusted ||
			name != value && changed[name] != doc[name] && r.Verdict != exchange.SealChanged {
			t.Errorf("%s: %+v", name, r.SealReport)
		}
	})
}

func BenchmarkVerify(b *testing.B) {
	s, roots := newSealer(b)
	f := sealtest.Document()
	f["scan.png"] = strings.Repeat("x", 500<<20)
	doc := s.Seal(s.Seal(f)).Zip()
	b.SetBytes(int64(len(doc)))
	b.ReportAllocs()
	for b.Loop() {
		if r := verify(b, roots, doc); r.Verdict != exchange.SealTrusted {
			b.Fatal(r.SealReport)
		}
	}
}
