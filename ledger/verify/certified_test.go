package verify

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

func sampleRecord() CertifiedRecord {
	person := exchange.Subject{Kind: exchange.Person, ID: "TEST12345", Document: exchange.Passport, Country: "FRA",
		BirthDate: "2015-01-02"}
	return CertifiedRecord{Origin: origin, Entry: ledger.ID{1}.String(), Holder: "minzheng",
		HolderName: ListName{"民政局", "Civil Affairs"}, Item: "civil/allowance", ItemName: ListName{"补贴", "Allowance"},
		Subject: person, Representative: person, Period: []CertifiedParam{{"year", ListName{"年度", "Year"}, "2025"}},
		Fields: []CertifiedField{{"amount", ListName{"金额（元）", "Amount (元)"}}}, Rows: [][]string{{"120.00"}, {"80.50"}},
		AsOf: ledgerTime.Unix() - 60, Issued: ledgerTime.Unix(), Until: ledgerTime.AddDate(0, 0, 30).Unix(),
		Purpose: "租房\u3000<b>\u202e\x1b" + certificateStart, Chain: []byte{1}}
}

func (g *growing) rename(d exchange.Dept, name ListName) {
	c := membership(d, ledger.Set)
	c.Content = canon.MustMarshal(ledger.Member{Name: name.ZH, NameEN: name.EN})
	g.commit(exchange.Authority, c)
}

// certificate returns the English page of a record that somebody has signed.
func (g *growing) certificate(by dept, r CertifiedRecord) string {
	r.Chain = by.DER
	body := canon.MustMarshal(r)
	sig, err := by.Sign(DomainCertifiedRecord, body)
	if err != nil {
		g.t.Fatal(err)
	}
	history, err := g.tracker.FullHistory(g, g.tree.Size())
	if err != nil {
		g.t.Fatal(err)
	}
	proof := certificateProof{body, sig, g.note(g.t, founders()...), history}
	page, err := firstForm(canon.MustMarshal(proof), "en")
	if err != nil {
		g.t.Fatal(err)
	}
	return string(page)
}

func checkCertificate(page string, trust Trust) Report {
	r, _ := check(engine, second, strings.NewReader(page), int64(len(page)), trust, Options{Now: ledgerTime})
	return r
}

func TestCertificates(t *testing.T) {
	t.Parallel()
	g := newGrowing(t)
	record := sampleRecord()
	g.rename("minzheng", record.HolderName)
	page := g.certificate(g.depts["minzheng"], record)
	replace := func(old, with string) string { return strings.Replace(page, old, with, 1) }
	signedBy := func(d exchange.Dept, change func(*CertifiedRecord)) string {
		r := sampleRecord()
		r.Holder = d
		change(&r)
		return g.certificate(g.depts[d], r)
	}
	signed := func(change func(*CertifiedRecord)) string { return signedBy("minzheng", change) }
	proof, _ := proofIn([]byte(page), certificateStart)
	rewritten, _ := firstForm(bytes.Replace(proof, []byte("120.00"), []byte("920.00"), 1), "zh")
	guided, _ := GuidedCertificate(proof, "zh")
	withoutProof, _, _ := strings.Cut(page, certificateStart)
	g.renew("minzheng", "minzheng")
	g.join("a1")
	g.cosign(founders()...)
	g.rename("a1", record.HolderName)

	for name, c := range map[string]struct {
		file string
		want Reason
	}{
		"as issued":            {page, ""},
		"with its guide":       {string(guided), ""},
		"another guide":        {strings.Replace(string(guided), "12345 政务", "12346 政务", 1), ReasonAltered},
		"the other marker":     {replace(certificateStart, guidedStart), ReasonAltered},
		"with BOM and CRLF":    {"\ufeff" + strings.ReplaceAll(page, "\n", "\r\n"), ""},
		"after a renewal":      {g.certificate(g.depts["minzheng"], record), ""},
		"of a later member":    {signedBy("a1", func(*CertifiedRecord) {}), ""},
		"an absence":           {signed(func(r *CertifiedRecord) { r.Rows = nil }), ""},
		"another value":        {replace("120.00", "920.00"), ReasonAltered},
		"in the proof too":     {string(rewritten), ReasonAltered},
		"saved by a browser":   {replace("<table>", "<table><tbody>"), ReasonAltered},
		"text after the proof": {page + "<p>Married</p>", ReasonAltered},
		"cut short":            {page[:len(page)-99], ReasonAltered},
		"no proof":             {withoutProof, ReasonContainer},
		"another ledger":       {signed(func(r *CertifiedRecord) { r.Origin += "2" }), ReasonOrigin},
		"another's key":        {g.certificate(g.depts["zhujian"], record), ReasonMember},
		"an unlisted key":      {g.certificate(g.admit(t, "minzheng", cert.Signing), record), ReasonMember},
		"another's name":       {signedBy("zhujian", func(*CertifiedRecord) {}), ReasonIssuer},
		"another English name": {signed(func(r *CertifiedRecord) { r.HolderName.EN = "Police" }), ReasonIssuer},
		"its last second":      {signed(func(r *CertifiedRecord) { r.Until = r.Issued + 1 }), ""},
		"expired":              {signed(func(r *CertifiedRecord) { r.Until = r.Issued }), ReasonExpired},
		"too long":             {signed(func(r *CertifiedRecord) { r.Until += 62 * 86400 }), ReasonExpired},
		"postdated":            {signed(func(r *CertifiedRecord) { r.Issued += 2 * 86400 }), ReasonExpired},
	} {
		r := checkCertificate(c.file, g.first)
		if r.Reason != c.want || r.Proven != (c.want == "") || r.Proven != (r.Certificate != nil) {
			t.Errorf("%s: got %s (%s), want %q", name, r, r.Detail, c.want)
		}
	}

	text := checkCertificate(page, g.first).Text("en")
	lastSecond := beijingTime(time.Unix(record.Until-1, 0))
	for _, want := range []string{"issued by Civil Affairs", "Amount (元): 80.50", lastSecond, "cannot know"} {
		if !strings.Contains(text, want) {
			t.Errorf("the report lacks %q:\n%s", want, text)
		}
	}
	if strings.Contains(page, "<b>") || strings.ContainsAny(page+text, "\u202e\x1b") {
		t.Errorf("the purpose is not plain text:\n%s", withoutProof)
	}
}

func TestFormatOfCertificates(t *testing.T) {
	record := sampleRecord()
	golden.Whole(t, "certified-record", record)
	golden.Value(t, "certificate-proof", certificateProof{Body: []byte{1}, Checkpoint: []byte{2}, History: []byte{3}})
	var pages [][]byte
	for _, record.Rows = range [][][]string{record.Rows, {{""}}, nil} {
		for _, record.Subject.Document = range append(exchange.Documents()[:5], "") {
			pages = append(pages, record.in("zh").page([]byte{1}), record.in("en").page([]byte{1}))
		}
	}
	golden.Value(t, "certificate-page-digest", engine.Sum(pages...))
	record = sampleRecord()
	guided := engine.Sum(record.in("zh").guidedPage([]byte{1}), record.in("en").guidedPage([]byte{1}))
	golden.Value(t, "guided-certificate-digest", guided)
}

// FuzzCertificate changes a certificate's page and, separately, its proof.
func FuzzCertificate(f *testing.F) {
	g := newGrowing(f)
	g.rename("minzheng", sampleRecord().HolderName)
	page := g.certificate(g.depts["minzheng"], sampleRecord())
	shown, _, _ := strings.Cut(page, certificateStart)
	f.Add(uint(len(shown)+40), "-->")
	f.Add(uint(300), "\x80")
	f.Fuzz(func(t *testing.T, at uint, text string) {
		at %= uint(len(page))
		if checkCertificate(page[:at]+text+page[at:], g.first).Proven && strings.Trim(text, " \r\n\ufeff") != "" {
			t.Errorf("proven with %q at %d", text, at)
		}
		proof, _ := proofIn([]byte(page), certificateStart)
		copy(proof[at%uint(len(proof)):], text)
		other, err := firstForm(proof, "en")
		if err == nil && checkCertificate(string(other), g.first).Proven && !bytes.HasPrefix(other, []byte(shown)) {
			t.Errorf("another page is proven with %q at %d of the proof", text, at)
		}
	})
}

// firstForm writes a certificate's page in its first form, which people still hold.
func firstForm(signed []byte, lang string) ([]byte, error) {
	_, c, err := decodeCertificate(signed)
	if err != nil {
		return nil, err
	}
	return c.in(lang).page(signed), nil
}
