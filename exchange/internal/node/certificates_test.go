package node_test

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

const proofStart = "<!-- xinqiao-response-certificate/1\n"

func (n *network) trustFile() string { return filepath.Join(n.Dir, "trust.json") }

// certified downloads the certificate of a response, and has it proven with the texts.
func (n *network) certified(t *testing.T, to exchange.Dept, a exchange.Answer, texts ...string) []byte {
	t.Helper()
	page := got(n.Clients[to].ResponseCertificate(soon(t), a.ID, "en"))(t)
	c := e2etest.ProveCertificate(t, page, n.trustFile(), texts...)
	if m := c.Materials[0]; len(c.Materials) != 1 || c.Recipient != to || m.Holder != a.Holder || m.Item != a.Item ||
		m.Exchange != a.ID || m.Index != a.Receipt.Index || !m.AsOf.Equal(a.AsOf) ||
		m.NoRecord != (a.Outcome == exchange.NoRecord) {
		t.Errorf("the certificate says %+v of %+v", c, a)
	}
	return page
}

// noCertificate checks that a download is refused exactly as reading the response is.
func (n *network) noCertificate(t *testing.T, to exchange.Dept, a exchange.Answer) {
	t.Helper()
	_, want := n.Clients[to].Answer(soon(t), a.ID)
	_, err := n.Clients[to].ResponseCertificate(soon(t), a.ID, "")
	if err == nil || want == nil || exchange.AsError(err).Code != exchange.AsError(want).Code {
		t.Errorf("the download: %v; reading: %v", err, want)
	}
}

func responseCertificates(t *testing.T, n *network) {
	ask := func(s exchange.Subject, number exchange.Case) exchange.Answer {
		return n.ask(t, demodata.Zhujian, question(s, number, n.consent(t, form(s, number, 1)).ID))
	}
	married, single := ask(demo.Wife(), "ZJ-FILED-1"), ask(demo.Unmarried(), "ZJ-FILED-2")
	page := n.certified(t, demodata.Zhujian, married, demo.Wife().ID, demo.HusbandName, "ZJ-FILED-1",
		"("+string(demodata.StoryPurpose)+")", "from the time of the response", "No other use is permitted")
	none := n.certified(t, demodata.Zhujian, single, demo.Unmarried().ID, "The holder had no valid record")

	q := question(demo.Wife(), "ZJ-FILED-1", n.consent(t, form(demo.Wife(), "ZJ-FILED-1", 1)).ID)
	q.Views = []exchange.View{{Field: "marital_status", Mode: exchange.Exists},
		{Field: "spouse_name", Mode: exchange.Mask}}
	masked := n.ask(t, demodata.Zhujian, q)
	n.certified(t, demodata.Zhujian, masked, "Has a value", masked.Fields[1].Value+" (partly hidden)")

	f := forger{network: n, page: page, other: statementIn(t, none).Materials[0]}
	t.Run("recorded", f.recorded)
	t.Run("forged", f.forgeries)
	t.Run("refused", func(t *testing.T) { n.certificatesRefused(t, married) })
}

func (n *network) certificatesRefused(t *testing.T, a exchange.Answer) {
	n.noCertificate(t, demodata.Minzheng, a)
	n.noCertificate(t, demodata.Renshe, a)
	path := "/api/v1/exchanges/" + a.ID + "/certificate"
	if status, body := n.Call(t, demodata.Zhujian, "GET", path+"?lang=fr", "", nil); status != http.StatusBadRequest {
		t.Errorf("in French: %d %s", status, body)
	}
	denied := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-FILED-1", ""))
	_, err := n.Clients[demodata.Zhujian].In("en").ResponseCertificate(soon(t), denied.ID, "")
	if !exchange.Is(err, exchange.NotFound) || !strings.Contains(exchange.AsError(err).Hint, "evidence") {
		t.Errorf("a denial: %v", err)
	}
}

func proofIn(t *testing.T, page []byte) (p verify.ResponseProof) {
	t.Helper()
	_, text, _ := strings.Cut(string(page), proofStart)
	text, _, _ = strings.Cut(text, "\n")
	check(t, canon.Unmarshal(got(base64.StdEncoding.DecodeString(text))(t), &p))
	return p
}

func statementIn(t *testing.T, page []byte) (s verify.ResponseStatement) {
	t.Helper()
	check(t, canon.Unmarshal(proofIn(t, page).Statement, &s))
	return s
}

// A forger is a requester that controls its node and its keys.
type forger struct {
	*network
	page  []byte                // a genuine certificate
	other verify.StatedResponse // "no record" about somebody else
}

// recorded checks that a search for the subject finds the download.
func (f forger) recorded(t *testing.T) {
	download := proofIn(t, f.page).Download
	rows, _, err := f.Clients[demodata.Zhujian].Search(soon(t), exchange.LedgerQuery{Kind: "view",
		Subject: demo.Wife().ID})
	if err != nil || !slices.ContainsFunc(rows, func(r exchange.LedgerRow) bool { return r.Index == download }) {
		t.Errorf("entry %d is not among the audited reads %+v: %v", download, rows, err)
	}
}

func (f forger) sign(t *testing.T, domain string, body []byte) gm.Signature {
	return got(got(node.SigningKey(f.Nodes[demodata.Zhujian]))(t).Sign(domain, body))(t)
}

// pageOf writes the page of a proof without checking signatures. If the proof contradicts itself, no page follows from
// it, and it gets the genuine one.
func (f forger) pageOf(p verify.ResponseProof) []byte {
	credulous := func(r verify.Received) (exchange.Question, exchange.Answer, error) {
		r.Signed = func(exchange.Dept, gm.Digest, time.Time, string, []byte, gm.Signature) error { return nil }
		return rejudge.ReadResponse(r)
	}
	if page, err := p.Page(credulous, "en"); err == nil {
		return page
	}
	shown, _, _ := strings.Cut(string(f.page), proofStart)
	return []byte(shown + proofStart + base64.StdEncoding.EncodeToString(canon.MustMarshal(p)) + "\n-->\n")
}

// download records the download of a changed material at a node, which signs the evidence for it.
func (f forger) download(t *testing.T, at exchange.Dept, change func(*verify.StatedResponse)) []byte {
	s := statementIn(t, f.page)
	change(&s.Materials[0])
	return f.pageOf(got(node.UncheckedDownload(soon(t), f.Nodes[at], s))(t))
}

// response downloads a changed response, with the holder's old signature or with the requester's new one.
func (f forger) response(t *testing.T, signAgain bool, change func(*decision.Response)) []byte {
	return f.download(t, demodata.Zhujian, func(m *verify.StatedResponse) {
		var r decision.Response
		signed := got(decision.ReadSigned(m.Response, &r))(t)
		change(&r)
		signed.Body = canon.MustMarshal(r)
		if signAgain {
			signed.Sig = f.sign(t, decision.DomainResponse, signed.Body)
		}
		m.Response = canon.MustMarshal(signed)
	})
}

// request changes the subject in the access's detail and in its request, and signs the request and the evidence again.
func (f forger) request(t *testing.T, subject exchange.Subject) []byte {
	p := proofIn(t, f.page)
	archive := got(zip.NewReader(bytes.NewReader(p.Evidence), int64(len(p.Evidence))))(t)
	files := map[string][]byte{}
	for _, file := range archive.File {
		files[file.Name] = got(fs.ReadFile(archive, file.Name))(t)
	}
	name := got(fs.Glob(archive, "bodies/*"))(t)[0]
	body, _, err := ledger.DecodeBody(gm.Emmansun(), files[name])
	check(t, err)
	var q decision.Request
	signed := got(decision.ReadSigned(body.Request, &q))(t)
	q.Subject = subject
	signed.Body = canon.MustMarshal(q)
	signed.Sig = f.sign(t, ledger.DomainRequest, signed.Body)
	body.Subject = subject
	body.Request = canon.MustMarshal(signed)
	files[name] = canon.MustMarshal(body)

	var m verify.Manifest
	check(t, json.Unmarshal(files["manifest.json"], &m))
	files["manifest.json"] = bytes.Replace(files["manifest.json"], []byte(m.Files[name]),
		[]byte(verify.Fingerprint(gm.Emmansun(), files[name])), 1)
	sig := f.sign(t, verify.DomainEvidence, files["manifest.json"])
	files["manifest.sig"] = sig[:]
	p.Evidence = verify.WriteZip(files)
	return f.pageOf(p)
}

func (f forger) forgeries(t *testing.T) {
	edited := func(old, replacement string) []byte {
		return bytes.Replace(f.page, []byte(old), []byte(replacement), 1)
	}
	value := func(r *decision.Response) { r.Presentation.Disclosed[0].Value = "李四" }
	genuine := e2etest.ProveCertificate(t, f.download(t, demodata.Zhujian, func(*verify.StatedResponse) {}),
		f.trustFile())
	asOf := genuine.Materials[0].AsOf.In(exchange.Zone())
	unrecorded, statement := proofIn(t, f.page), statementIn(t, f.page)
	statement.Omitted = 1
	unrecorded.Statement = canon.MustMarshal(statement)

	const page, signature, binding = "page was edited", "holder has not signed", "belongs to another exchange"
	for _, c := range []struct {
		name, detail string
		file         []byte
	}{
		{"value on the page", page, edited(demo.HusbandName, "李四")},
		{"subject on the page", page, edited(demo.Wife().ID, demo.Elder().ID)},
		{"recipient on the page", page, edited("<td>"+genuine.RecipientName.EN, "<td>Another")},
		{"time on the page", page, edited(asOf.Format(time.DateTime), asOf.AddDate(-1, 0, 0).Format(time.DateTime))},
		{"value", signature, f.response(t, false, value)},
		{"value, signed again", signature, f.response(t, true, value)},
		{"time, signed again", signature, f.response(t, true, func(r *decision.Response) { r.AsOf -= 1000 })},
		{"retention, signed again", signature, f.response(t, true, func(r *decision.Response) { r.Retain = "P99Y" })},
		{"recipient, signed again", binding,
			f.response(t, true, func(r *decision.Response) { r.Requester = demodata.Renshe })},
		{"no record, signed again", binding, f.response(t, true, func(r *decision.Response) {
			r.Outcome, r.Presentation = exchange.NoRecord, nil
		})},
		{"another subject's response", binding,
			f.download(t, demodata.Zhujian, func(m *verify.StatedResponse) { m.Response = f.other.Response })},
		{"subject, signed again", "bodies/", f.request(t, demo.Elder())},
		{"another recipient's download", "not a permitted access",
			f.download(t, demodata.Minzheng, func(*verify.StatedResponse) {})},
		{"statement without its download", "not those whose download", f.pageOf(unrecorded)},
	} {
		t.Run(c.name, func(t *testing.T) { f.wantRefused(t, c.file, c.detail) })
	}
}

// wantRefused checks that both verifiers refuse a file for the same reason.
func (f forger) wantRefused(t *testing.T, file []byte, detail string) {
	t.Helper()
	report, err := rejudge.Check(bytes.NewReader(file), int64(len(file)), mustRead(t, f.trustFile()), nil)
	if err == nil || report.Proven || report.Responses != nil || !strings.Contains(err.Error(), detail) {
		t.Fatalf("got %v, want %q", err, detail)
	}
	e2etest.RefuseInPython(t, file, f.trustFile(), report.Reason)
}
