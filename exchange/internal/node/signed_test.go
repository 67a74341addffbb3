package node_test

import (
	"bytes"
	"crypto/rand"
	"crypto/x509"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// giveKeys lets the demo's system at Zhujian sign, and adds one that must.
func giveKeys(t *testing.T, n *network) {
	t.Helper()
	dir := n.NodeDir(demodata.Zhujian)
	for _, name := range []string{"counter", "archive", string(handler)} {
		key, err := gm.GenerateKey(rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		for file, content := range map[string][]byte{name + ".key": gm.MarshalPrivatePEM(key), name + ".pem": gm.MarshalPublicPEM(key.Public())} {
			if err := os.WriteFile(filepath.Join(dir, file), content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	path := n.Site(demodata.Zhujian).Config
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	cfg := n.Config(t, demodata.Zhujian)
	more := "systems:\n- name: archive\n  key: archive.pem\n  signed: true\n  scopes: [exchange]\n  expires: " + cfg.Systems[0].Expires + "\n"
	changed := strings.Replace(string(text), "systems:\n", more, 1)
	changed = strings.Replace(changed, "name: counter\n", "name: counter\n  key: counter.pem\n", 1)
	changed = strings.Replace(changed, "id: "+string(handler)+"\n", "id: "+string(handler)+"\n  key: "+string(handler)+".pem\n", 1)
	if err := os.WriteFile(path, []byte(changed), 0o600); err != nil {
		t.Fatal(err)
	}
	if cfg = n.Config(t, demodata.Zhujian); len(cfg.Systems) != 2 || cfg.Systems[1].Key != filepath.Join(dir, "counter.pem") || !cfg.Systems[0].Signed {
		t.Fatalf("the systems read as %+v\n%s", cfg.Systems, changed)
	}
	snapshot, err := governance.GenesisSnapshot(cfg.Genesis)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Site(demodata.Zhujian).SignRoster(nil, snapshot, n.Now()); err != nil {
		t.Fatal(err)
	}
}

// signedQuestions has an operator sign, with the Go client and with openssl, and finds it on
// record at the holder.
func signedQuestions(t *testing.T, n *network) {
	file, err := os.ReadFile(filepath.Join(n.NodeDir(demodata.Zhujian), string(handler)+".key"))
	if err != nil {
		t.Fatal(err)
	}
	private, err := gm.ParsePrivatePEM(file)
	if err != nil {
		t.Fatal(err)
	}
	c := n.consent(t, form(demo.Wife(), "ZJ-HAND", 5))
	q := question(demo.Wife(), "ZJ-HAND", c.ID)
	signed, err := client.SignQuestion(q, n.Origin, demodata.Zhujian, handler, httpsig.NewKey(gm.Emmansun(), private),
		nodetest.Now())
	if err != nil {
		t.Fatal(err)
	}
	raw, err := gm.ParseSignature(signed.Signatures[0].Value)
	if err != nil {
		t.Fatal(err)
	}
	signed.Signatures[0].Value = raw[:] // r and s; the script below sends DER
	if a, err := n.Clients[demodata.Zhujian].Ask(soon(t), client.NewKey(), signed); err != nil || a.Outcome != exchange.Allowed {
		t.Fatal(a.Outcome, a.Reasons, err)
	}
	if a, err := n.Clients[demodata.Zhujian].Ask(soon(t), client.NewKey(), signed); err != nil || !has(a.Reasons, exchange.DenyUnsigned) {
		t.Errorf("a signature is good for a second answer: %s %v %v", a.Outcome, a.Reasons, err)
	}
	want := 2
	e2etest.Run(t, "sign.sh", func(t *testing.T) {
		sign := exec.CommandContext(t.Context(), "bash", filepath.Join("..", "..", "..", "deploy", "examples", "sign.sh"), "--ledger", n.Origin, "--department", string(demodata.Zhujian),
			"--by", string(handler), "--key", filepath.Join(n.NodeDir(demodata.Zhujian), string(handler)+".key"), "-")
		// The script reads the time from date, which this function replaces.
		sign.Env = append(os.Environ(), "BASH_FUNC_date%%=() { echo "+n.Now().UTC().Format(time.RFC3339)+"; }")
		q.Views = q.Views[:1] // another question, should the second be the same
		withNulls := func(body []byte) []byte {
			return append([]byte(`{"supervisor":null,"deferral":null,"params":{"year":null},`), body[1:]...)
		}
		sign.Stdin, sign.Stderr = bytes.NewReader(withNulls(inJSON(t, q))), os.Stderr
		body, err := sign.Output()
		if err != nil {
			t.Fatal(err)
		}
		key := client.NewKey() // nulls change neither what is signed nor which request this is
		if status, answer := n.Call(t, demodata.Zhujian, "POST", "/api/v1/exchanges", key,
			withNulls(body)); status != 200 {
			t.Fatalf("with nulls: %d %s", status, answer)
		}
		if status, answer := n.Call(t, demodata.Zhujian, "POST", "/api/v1/exchanges", key, body); status != 200 {
			t.Errorf("signed with openssl: %d %s", status, answer)
		}
		want++
	}, "bash", "openssl", "python3")
	rows := n.accesses(t, demodata.Minzheng, "ZJ-HAND")
	for _, row := range rows {
		if !slices.Equal(row.Signed, []exchange.Operator{handler}) {
			t.Errorf("entry %d has on record the signatures of %v", row.Index, row.Signed)
		}
	}
	if len(rows) != want {
		t.Errorf("%d entries, want %d", len(rows), want)
	}
}

// signedRequests asks with the Go client, which signs: the same system, key and
// question give the same answer, whether signed or with the token.
func signedRequests(t *testing.T, n *network) {
	file, err := os.ReadFile(filepath.Join(n.NodeDir(demodata.Zhujian), "counter.key"))
	if err != nil {
		t.Fatal(err)
	}
	private, err := gm.ParsePrivatePEM(file)
	if err != nil {
		t.Fatal(err)
	}
	key := httpsig.NewKey(gm.Emmansun(), private)
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(n.WebCA) {
		t.Fatal("the web CA does not parse")
	}
	url := n.Site(demodata.Zhujian).URL
	sdk := client.NewSigned(url, pool, "counter", key).WithClock(n.Now)
	c := n.consent(t, form(demo.Wife(), "ZJ-SIGNED", 5))
	q, idempotency := question(demo.Wife(), "ZJ-SIGNED", c.ID), client.NewKey()
	first, err := sdk.Ask(soon(t), idempotency, q)
	if err != nil || first.Outcome != exchange.Allowed {
		t.Fatal(first.Outcome, err)
	}
	again, err := sdk.Ask(soon(t), idempotency, q)
	if err != nil || again.ID != first.ID || again.Receipt != first.Receipt {
		t.Errorf("asked again: %v, %v; the first is %v", again, err, first)
	}
	if status, body := n.Call(t, demodata.Zhujian, "POST", "/api/v1/exchanges", idempotency, inJSON(t, q)); status != 200 || !bytes.Contains(body, []byte(first.ID)) {
		t.Errorf("asked again with the token: %d %s", status, body)
	}
	if got := n.accesses(t, demodata.Minzheng, "ZJ-SIGNED"); len(got) != 1 {
		t.Errorf("%d entries, want 1", len(got))
	}
	stranger := client.NewSigned(url, pool, "archive", key).WithClock(n.Now) // another system's name
	if _, err := stranger.Ask(t.Context(), client.NewKey(), q); exchange.AsError(err).Code != exchange.CodeSignature {
		t.Errorf("under another system's name: %v", err)
	}
	other := client.NewSigned(n.Site(demodata.Gongan).URL, pool, "counter",
		key).WithClock(n.Now) // it does not know the key
	if _, err := other.Ask(t.Context(), client.NewKey(), q); exchange.AsError(err).Code != exchange.CodeCredentials {
		t.Errorf("at another node: %v", err)
	}
}
