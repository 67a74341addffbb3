package signer

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/oversight/signing"
)

const challenge = `{"challenge": "2026-12-26T01:00:00Z 00"}`

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newSession(t testing.TB) *Session {
	path, passphrase := filepath.Join(t.TempDir(), "keys.xq"), []byte("passphrase")
	must(keyring.CreateWithCost(path, passphrase, gm.Emmansun(), keyring.Cost{Time: 1, MemoryKiB: 8, Threads: 1}))
	return must(Unlock(must(os.ReadFile(path)), passphrase, "node.example"))
}

func inbox(domain, verdict string) []byte {
	body := signing.Statement{Kind: "verdict", Fields: []signing.Field{{Name: "verdict", Value: verdict}}}.Encode()
	payload := signing.Payload{Domain: domain, Body: body}
	return must(json.Marshal(signing.Inbox{Officer: "audit", ID: "1", Payload: payload}))
}

func TestSignsOnlyWhatItShowed(t *testing.T) {
	t.Parallel()
	s := newSession(t)
	if _, err := s.Answer([]byte(challenge), 0, true); !errors.Is(err, errNotShown) {
		t.Errorf("without a request: %v", err)
	}
	shown := must(s.Receive(inbox(signing.Domain, "justified")))
	if again := must(s.Receive(inbox(signing.Domain, "justified"))); again.Serial != shown.Serial {
		t.Error("an unchanged request is shown anew")
	}
	swapped := must(s.Receive(inbox(signing.Domain, "misuse")))
	if _, err := s.Answer([]byte(challenge), shown.Serial, true); !errors.Is(err, errNotShown) {
		t.Errorf("after the node swapped the request under its ID: %v", err)
	}
	var command signing.Command
	if err := json.Unmarshal(must(s.Answer([]byte(challenge), swapped.Serial, true)).About, &command); err != nil {
		t.Fatal(err)
	}
	if !gm.Emmansun().Verify(s.keys.SignPublic(), gm.Preimage(signing.Domain, s.latest.Payload.Body),
		gm.Signature(command.Signature)) {
		t.Error("the signature is not over the request")
	}

	for _, domain := range []string{signing.LoginDomain, signing.CommandDomain, "xinqiao/suspension/v1", ""} {
		d := must(s.Receive(inbox(domain, "justified")))
		if _, err := s.Answer([]byte(challenge), d.Serial, true); d.View != nil || !errors.Is(err, errNotShown) {
			t.Errorf("domain %q: %v", domain, err)
		}
		if _, err := s.Answer([]byte(challenge), d.Serial, false); err != nil {
			t.Errorf("decline in domain %q: %v", domain, err)
		}
	}
}

func TestLogInSignsNoCommand(t *testing.T) {
	t.Parallel()
	s := newSession(t)
	e := must(s.LogIn([]byte(`{"challenge": "c", "about": "e30="}`)))
	signed := gm.Preimage(signing.LoginDomain, []byte("node.example:8443\nc"))
	if !gm.Emmansun().Verify(s.keys.SignPublic(), signed, gm.Signature(e.Signature)) {
		t.Error("the log-in is not over the host and the challenge alone")
	}
	for _, reply := range []string{`{"challenge": "c\n{}"}`, `{}`, `<html>`} {
		if _, err := s.LogIn([]byte(reply)); !errors.Is(err, errNotNode) {
			t.Errorf("reply %s: %v", reply, err)
		}
	}
}

func FuzzReceive(f *testing.F) {
	s := newSession(f)
	f.Add(inbox(signing.Domain, "justified"))
	f.Fuzz(func(t *testing.T, reply []byte) {
		d, err := s.Receive(reply)
		if err != nil {
			return
		}
		if _, err := s.Answer([]byte(challenge), d.Serial, true); (err == nil) != (d.View != nil) {
			t.Fatalf("view %v, but signing gives %v", d.View, err)
		}
	})
}
