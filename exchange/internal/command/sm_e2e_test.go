//go:build e2e

package command

import (
	"os/exec"
	"strings"
	"testing"

	"xinqiao/exchange/internal/command/internal/cli"
)

// openssl runs the real tool.
func openssl(t *testing.T, args ...string) (string, error) {
	t.Helper()
	path, err := exec.LookPath("openssl")
	if err != nil {
		t.Skip("openssl is not installed")
	}
	out, err := exec.CommandContext(t.Context(), path, args...).CombinedOutput()
	return string(out), err
}

func mustOpenssl(t *testing.T, args ...string) string {
	t.Helper()
	out, err := openssl(t, args...)
	if err != nil {
		t.Fatalf("openssl %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return out
}

func TestSMWithOpenssl(t *testing.T) {
	t.Parallel()
	f := files(t)
	mustOpenssl(t, "genpkey", "-algorithm", "SM2", "-out", f("their.key"))
	mustOpenssl(t, "pkey", "-in", f("their.key"), "-pubout", "-out", f("their.pub"))
	mustSM(t, "keygen", "--out", f("our.key"), "--pub", f("our.pub"))
	if got := mustOpenssl(t, "pkey", "-in", f("our.key"), "-pubout"); got != read(t, f("our.pub")) {
		t.Error("openssl derives another public key from our private key")
	}
	mustOpenssl(t, "pkey", "-in", f("our.key"), "-check", "-noout")
	write(t, f("in"), "a document that both sign")

	const id = "distid:1234567812345678"
	for _, key := range []string{"our", "their"} {
		mustSM(t, "sign", "--private-key", f(key+".key"), "--in", f("in"), "--out", f("sig"))
		mustOpenssl(t, "dgst", "-sm3", "-verify", f(key+".pub"), "-sigopt", id, "-signature", f("sig"), f("in"))
		mustOpenssl(t, "dgst", "-sm3", "-sign", f(key+".key"), "-sigopt", id, "-out", f("sig"), f("in"))
		mustSM(t, "verify", "--public-key", f(key+".pub"), "--in", f("in"), "--sig", f("sig"))
		mustOpenssl(t, "dgst", "-sm3", "-sign", f(key+".key"), "-sigopt", "distid:somebody-else", "-out", f("sig"), f("in"))
		if _, code := runSM(t, "", "verify", "--public-key", f(key+".pub"), "--in", f("in"), "--sig", f("sig")); code != cli.ExitUnverified {
			t.Errorf("a signature under another id: exit %d", code)
		}
	}
	theirs := mustOpenssl(t, "dgst", "-sm3", "-r", f("in"))
	if got := mustSM(t, "hash", f("in")); got[:64] != theirs[:64] {
		t.Errorf("hash %s, openssl %s", got, theirs)
	}
	mustSM(t, "seal", "--to", f("their.pub"), "--in", f("in"), "--out", f("sealed"))
	mustSM(t, "open", "--private-key", f("their.key"), "--in", f("sealed"), "--out", f("opened"))
	if read(t, f("opened")) != read(t, f("in")) {
		t.Error("sealed to openssl's key, opened to another text")
	}
}

// TestEnvelopeIsOpenToOthers opens the wrapped content key with openssl, so
// that an envelope does not depend on this program.
func TestEnvelopeIsOpenToOthers(t *testing.T) {
	t.Parallel()
	f := files(t)
	mustSM(t, "keygen", "--out", f("key"), "--pub", f("pub"))
	write(t, f("in"), "x")
	mustSM(t, "seal", "--to", f("pub"), "--in", f("in"), "--out", f("sealed"))
	sealed := []byte(read(t, f("sealed")))
	// The only recipient's wrapped key is a DER SEQUENCE that ends the header.
	end := 8 + int(sealed[6])<<8 + int(sealed[7])
	at := 8
	for ; at < end-3; at++ {
		if sealed[at] == 0x30 && sealed[at+1] == 0x81 && at+3+int(sealed[at+2]) == end {
			break
		}
	}
	write(t, f("wrapped"), string(sealed[at:end]))
	mustOpenssl(t, "pkeyutl", "-decrypt", "-inkey", f("key"), "-in", f("wrapped"), "-out", f("content"))
	if got := read(t, f("content")); len(got) != 32 {
		t.Errorf("a content key of %d bytes", len(got))
	}
}
