package node_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

// listsOf is where a department's node keeps the lists that it fetches.
func (n *network) listsOf(d exchange.Dept) string {
	return filepath.Join(n.Dir, string(d)+"-lists.pem")
}

// fetchedLists has the holder fetch the revocation list of people's CA from a server, as from the CA,
// and everything else be changed as change does.
func fetchedLists(t *testing.T, n *network, change func(*host.Config)) func(*host.Config) {
	t.Helper()
	file, err := os.ReadFile(filepath.Join(n.Dir, "citizens", "wife.pem"))
	if err != nil {
		t.Fatal(err)
	}
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, file[bytes.LastIndex(file, []byte("-----BEGIN")):], 0o600); err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(http.FileServer(http.Dir(filepath.Join(n.Dir, "citizens"))))
	t.Cleanup(srv.Close)
	return func(c *host.Config) {
		if change(c); c.Department == demodata.Minzheng {
			c.PersonCRL, c.PersonCRLFrom = n.listsOf(demodata.Minzheng), []host.ListSource{{URL: srv.URL + "/crl.pem", CA: ca}}
		}
	}
}

// signedByThePerson: a person signs with openssl what the requester's node gives them, the holder
// finds out for itself that it is their word, and the same key takes it back at the holder.
func signedByThePerson(t *testing.T, n *network) {
	const number exchange.Case = "ZJ-OWN"
	wait.Until(t, "the holder has the CA's revocation list", func() bool { _, err := os.Stat(n.listsOf(demodata.Minzheng)); return err == nil })
	f := form(demo.Wife(), number, 5)
	f.Channel, f.Evidence, f.Officers = "subject_key", nil, nil
	at := n.Clients[demodata.Zhujian]
	sign, err := at.ToSign(soon(t), f)
	if err != nil {
		t.Fatal(err)
	}
	byHand := func(statement []byte) exchange.OwnSignature {
		t.Helper()
		s, err := n.SignOwn(sign.Nonce, statement)
		if err != nil {
			t.Fatal(err)
		}
		e2etest.Run(t, "openssl signs", func(t *testing.T) {
			dir := t.TempDir()
			in, out := filepath.Join(dir, "in"), filepath.Join(dir, "out")
			if err := os.WriteFile(in, statement, 0o600); err != nil {
				t.Fatal(err)
			}
			if said, err := exec.CommandContext(t.Context(), "openssl", "pkeyutl", "-sign", "-rawin", "-digest", "sm3",
				"-pkeyopt", "distid:1234567812345678", "-inkey", filepath.Join(n.Dir, "citizens", "wife.key"),
				"-in", in, "-out", out).CombinedOutput(); err != nil {
				t.Fatalf("openssl: %v\n%s", err, said)
			}
			if s.Value, err = os.ReadFile(out); err != nil {
				t.Fatal(err)
			}
		}, "openssl")
		return s
	}
	signature := byHand(sign.Consent)
	f.NotBefore, f.Signature = sign.NotBefore, &signature
	wider := f
	wider.Case = "ZJ-OWN-2"
	if _, err := at.Register(soon(t), client.NewKey(), wider); exchange.AsError(err).Pointer != "/signature" {
		t.Errorf("signed for another case: %v", err)
	}
	info, err := at.Register(soon(t), client.NewKey(), f)
	if err != nil {
		t.Fatal(err)
	}
	if a := n.ask(t, demodata.Zhujian, question(demo.Wife(), number, info.ID)); a.Outcome != exchange.Allowed {
		t.Errorf("signed: %v", a.Reasons)
	}
	if _, err := n.Clients[demodata.Minzheng].TakeBack(soon(t), info.ID, signature); !exchange.Is(err,
		exchange.Invalid) {
		t.Errorf("the consent for its own withdrawal: %v", err)
	}
	gone, err := n.Clients[demodata.Minzheng].TakeBack(soon(t), info.ID, byHand(sign.Withdrawal))
	if err != nil || gone.State != "withdrawn" || gone.Receipt.Time.After(nodetest.Now().Add(time.Minute)) {
		t.Errorf("taken back at the holder: %+v, %v", gone, err)
	}
	if a := n.ask(t, demodata.Zhujian, question(demo.Wife(), number, info.ID)); len(a.Reasons) == 0 || a.Reasons[0].Code != exchange.DenyWithdrawn {
		t.Errorf("after that: %s %v", a.Outcome, a.Reasons)
	}
}
