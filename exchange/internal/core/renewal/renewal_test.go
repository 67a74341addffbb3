package renewal

import (
	"bytes"
	"crypto/x509"
	"errors"
	"maps"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/core/joinfile"
)

const (
	origin = "county.example/ledger"
	dept   = "minzheng"
	year   = 365 * 24 * time.Hour
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// issuer is a CA with its web CA.
type issuer struct {
	*cert.CA
	root          []byte
	webCA, webKey []byte
	now           time.Time
}

func newKeys() *keyring.Keyring { return must(keyring.Generate(gm.Emmansun())) }

func newIssuer(now time.Time) issuer {
	ca, root, err := cert.NewCA("root", newKeys().TLSSigner(), now, 10*year)
	webCA, webKey, webErr := cert.NewWebCA("web root", now, 10*year)
	must(0, errors.Join(err, webErr))
	return issuer{ca, root, webCA, webKey, now}
}

func (i issuer) chain(csr cert.CSR) []byte {
	asked := cert.Request{Dept: csr.Dept, Usage: csr.Usage, Key: csr.Key, Hosts: csr.Hosts, Lifetime: year}
	return must(i.Issue(asked, i.now))
}

func (i issuer) web(public []byte, hosts ...string) []byte {
	return must(cert.CertifyWebKey(i.webCA, i.webKey, public, hosts, i.now, year))
}

func newWebPublic() []byte { return must(cert.WebPublicKey(must(cert.NewWebKey()))) }

// fixture is a department with its request.
type fixture struct {
	issuer
	present    *keyring.Keyring
	presentWeb *x509.Certificate
	draft      Draft
	file       []byte
}

func csrs(name string) (sign, enc []byte) {
	keys := newKeys()
	encKey, _ := keys.DecrypterOf(keys.EncPublic())
	hosts := []string{"10.1.0.5"}
	return cert.EncodeCSR(must(cert.NewCSR(name, cert.Signing, hosts, keys.TLSSigner()))),
		cert.EncodeCSR(must(cert.NewCSR(name, cert.Encryption, hosts, encKey.RequestSigner())))
}

func newFixture() fixture {
	f := fixture{issuer: newIssuer(time.Now()), present: newKeys()}
	f.presentWeb = must(parseWeb(string(f.web(newWebPublic(), "node.example", "10.1.0.5"))))
	f.draft = Draft{Origin: origin, Dept: dept, Made: f.now, WebKey: newWebPublic(),
		WebHosts: []string{"node.example", "10.1.0.5", "standby.example"}, PresentWeb: f.presentWeb.Raw,
		PresentSign: f.chain(cert.CSR{Dept: dept, Usage: cert.Signing, Key: f.present.SignPublic()})}
	f.draft.SignCSR, f.draft.EncCSR = csrs(dept)
	f.file = must(f.draft.Sign(f.present.Sign))
	return f
}

func (f fixture) verify(file []byte, now time.Time) error {
	r, err := ReadRequest(file)
	if err != nil {
		return err
	}
	return r.Verify(origin, f.draft.PresentSign, now)
}

func (f fixture) reply(r Request) []byte {
	return must(r.Reply(f.chain(r.Sign), f.chain(r.Enc), f.web(r.WebKey, r.WebHosts...)))
}

func (f fixture) trust() Trust {
	return Trust{Now: f.now, Root: must(cert.ParseRoot(f.root)), WebCA: f.webCA, Web: f.presentWeb,
		Revoked: func(cert.Identity, time.Time) error { return nil }}
}

func check(file []byte, r Request, trust Trust) error {
	reply, err := ReadReply(file)
	if err != nil {
		return err
	}
	return reply.Check(r, trust)
}

func wantError(t *testing.T, name string, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got %v, want %q", name, err, want)
	}
}

func TestHashSurvivesMail(t *testing.T) {
	t.Parallel()
	f := newFixture()
	mailed := []byte("\ufeff" + strings.ReplaceAll(string(f.file), "\n", "\r\n"))
	if err := f.verify(mailed, f.now); err != nil || must(ReadRequest(mailed)).Hash != must(ReadRequest(f.file)).Hash {
		t.Errorf("the mailed request has another hash, or is refused: %v", err)
	}
}

func TestExpiredKeySigns(t *testing.T) {
	t.Parallel()
	f := newFixture()
	f.draft.Made = f.now.Add(2 * year)
	if err := f.verify(must(f.draft.Sign(f.present.Sign)), f.draft.Made); err != nil {
		t.Error(err)
	}
}

// TestAlteredRequest removes each document, and replaces it by that of another well-formed request.
func TestAlteredRequest(t *testing.T) {
	t.Parallel()
	f, other := newFixture(), newFixture()
	other.draft.Origin = "another"
	other.draft.Dept = "gongan"
	other.draft.Made = f.now.Add(-time.Hour)
	other.draft.WebHosts = []string{"thief.example"}
	theirs := must(joinfile.Decode(must(other.draft.Sign(other.present.Sign)), joinfile.RenewalRequest))
	theirs.Documents["extra"] = "x"
	ours := must(joinfile.Decode(f.file, joinfile.RenewalRequest))
	for name, text := range theirs.Documents {
		altered := joinfile.File{Format: ours.Format, Documents: maps.Clone(ours.Documents)}
		altered.Documents[name] = text
		if f.verify(must(altered.Encode()), f.now) == nil {
			t.Errorf("accepted with another %s", name)
		}
		delete(altered.Documents, name)
		if name != "extra" && f.verify(must(altered.Encode()), f.now) == nil {
			t.Errorf("accepted without %s", name)
		}
	}
}

func TestRefusedRequests(t *testing.T) {
	t.Parallel()
	f := newFixture()
	for want, change := range map[string]func(*Draft){
		"another exchange":   func(d *Draft) { d.Origin = "another" },
		"older than 90 days": func(d *Draft) { d.Made = f.now.Add(-MaxAge - time.Minute) },
		"in the future":      func(d *Draft) { d.Made = f.now.Add(48 * time.Hour) },
		"another department": func(d *Draft) { d.SignCSR, d.EncCSR = csrs("gongan") },
		"one encryption key": func(d *Draft) { d.EncCSR = d.SignCSR },
		"nor a host name":    func(d *Draft) { d.WebHosts = []string{"a\x1b[2J"} },
		"no valid signing certificate of gongan": func(d *Draft) {
			d.Dept = "gongan"
			d.SignCSR, d.EncCSR = csrs("gongan")
		},
		"the present key": func(d *Draft) {
			d.SignCSR = cert.EncodeCSR(must(cert.NewCSR(dept, cert.Signing, nil, f.present.TLSSigner())))
		},
	} {
		draft := f.draft
		change(&draft)
		wantError(t, want, f.verify(must(draft.Sign(f.present.Sign)), f.now), want)
	}
	wantError(t, "another key", f.verify(must(f.draft.Sign(newKeys().Sign)), f.now), "not signed by minzheng")
	r := must(ReadRequest(f.file))
	wantError(t, "replayed", r.Verify(origin, f.chain(r.Sign), f.now), "that the ledger has for minzheng now")
	wantError(t, "withdrawn", r.Verify(origin, nil, f.now), "no valid signing certificate")
}

func TestRefusedReplies(t *testing.T) {
	t.Parallel()
	f := newFixture()
	r := must(ReadRequest(f.file))
	sign, enc, web := f.chain(r.Sign), f.chain(r.Enc), f.web(r.WebKey, r.WebHosts...)
	good := must(r.Reply(sign, enc, web))
	if err := check(good, r, f.trust()); err != nil {
		t.Fatal(err)
	}
	stranger := newIssuer(f.now)
	signing := func(name string, key gm.PublicKey, hosts ...string) []byte {
		return f.chain(cert.CSR{Dept: name, Usage: cert.Signing, Key: key, Hosts: hosts})
	}
	for name, c := range map[string]struct {
		sign, enc, web []byte
		want           string
	}{
		"swapped":            {enc, sign, web, "not for the requested key"},
		"present":            {r.PresentSign, enc, web, "not for the requested key"},
		"wrong use":          {sign, signing(dept, r.Enc.Key, "10.1.0.5"), web, "not for the requested key"},
		"another department": {signing("gongan", r.Sign.Key), enc, web, "another department"},
		"another root":       {stranger.chain(r.Sign), enc, web, "not issued by this exchange's root"},
		"host dropped":       {signing(dept, r.Sign.Key), enc, web, "lacks the name 10.1.0.5"},
		"no HTTPS":           {sign, enc, nil, "no HTTPS certificate"},
		"another HTTPS key":  {sign, enc, f.web(newWebPublic(), r.WebHosts...), "no HTTPS certificate"},
		"another web CA":     {sign, enc, stranger.web(r.WebKey, r.WebHosts...), "not from the present web CA"},
		"appended CA":        {sign, enc, append(bytes.Clone(web), stranger.webCA...), "damaged"},
		"present name":       {sign, enc, f.web(r.WebKey, r.WebHosts[1:]...), "lacks the name node.example"},
		"wanted name":        {sign, enc, f.web(r.WebKey, r.WebHosts[:2]...), "lacks the name standby.example"},
	} {
		wantError(t, name, check(must(r.Reply(c.sign, c.enc, c.web)), r, f.trust()), c.want)
	}
	for want, change := range map[string]func(*Trust){
		"not valid at this time":    func(t *Trust) { t.Now = f.now.Add(2 * year) },
		"revoked":                   func(t *Trust) { t.Revoked = revoked },
		"not the CA of the present": func(t *Trust) { t.WebCA = stranger.webCA },
		"web-ca.pem is missing":     func(t *Trust) { t.WebCA = nil },
	} {
		trust := f.trust()
		change(&trust)
		wantError(t, want, check(good, r, trust), want)
	}
	both := f.trust()
	both.WebCA = append(bytes.Clone(stranger.webCA), f.webCA...)
	wantError(t, "a second CA in the file", check(must(r.Reply(sign, enc, stranger.web(r.WebKey, r.WebHosts...))), r,
		both),
		"not from the present web CA")
	f.draft.SignCSR, f.draft.EncCSR = csrs(dept)
	next := must(ReadRequest(must(f.draft.Sign(f.present.Sign))))
	wantError(t, "replayed", check(good, next, f.trust()), "another request")
	wantError(t, "relabelled", check(must(next.Reply(sign, enc, web)), next, f.trust()), "not for the requested key")
}

func revoked(cert.Identity, time.Time) error { return errors.New("revoked") }

func TestRenewalWithoutHTTPS(t *testing.T) {
	t.Parallel()
	f := newFixture()
	f.draft.WebKey = nil
	r := must(ReadRequest(must(f.draft.Sign(f.present.Sign))))
	sign, enc := f.chain(r.Sign), f.chain(r.Enc)
	if err := check(must(r.Reply(sign, enc, nil)), r, f.trust()); err != nil {
		t.Error(err)
	}
	unasked := must(r.Reply(sign, enc, cert.EncodePEM(f.presentWeb.Raw)))
	wantError(t, "unasked", check(unasked, r, f.trust()), "no HTTPS certificate for the requested key")
}

// FuzzRead checks that nothing but the genuine request verifies, and that an accepted reply has the requested keys.
func FuzzRead(f *testing.F) {
	x := newFixture()
	genuine, trust := must(ReadRequest(x.file)), x.trust()
	f.Add(x.file)
	f.Add(x.reply(genuine))
	f.Fuzz(func(t *testing.T, file []byte) {
		if x.verify(file, x.now) == nil && must(ReadRequest(file)).Hash != genuine.Hash {
			t.Error("another request verifies")
		}
		if check(file, genuine, trust) == nil && must(cert.Inspect(must(ReadReply(file)).Sign)).Key != genuine.Sign.Key {
			t.Error("a reply for another key is accepted")
		}
	})
}
