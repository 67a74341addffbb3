//go:build e2e

package httpsig_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
)

// TestOpenSSL signs a base with the openssl program, and has it verify ours.
func TestOpenSSL(t *testing.T) {
	t.Parallel()
	openssl, err := exec.LookPath("openssl")
	if err != nil {
		t.Skip("openssl is not installed")
	}
	dir := t.TempDir()
	key := fixed(t)
	file := func(name string, content []byte) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	run := func(args ...string) {
		t.Helper()
		if out, err := exec.CommandContext(t.Context(), openssl, append([]string{"pkeyutl", "-rawin", "-digest", "sm3", "-pkeyopt",
			"distid:" + gm.DefaultUID}, args...)...).CombinedOutput(); err != nil {
			t.Fatalf("openssl %v: %v\n%s", args, err, out)
		}
	}
	private, public := file("key.pem", gm.MarshalPrivatePEM(key.PrivateKey)), file("public.pem", gm.MarshalPublicPEM(key.Public()))
	input := fmt.Sprintf(`sig1=("@method" "@authority" "@target-uri");created=%d;expires=%d;nonce=%q;keyid=%q;tag=%q`,
		noon.Unix(), noon.Unix()+60, nonce, keyID, httpsig.Tag)
	head := "GET /x?y HTTP/1.1\r\nHost: node.example:8443\r\n"
	msg, err := httpsig.Base(received(t, head+"\r\n"), input)
	if err != nil {
		t.Fatal(err)
	}
	in, theirs := file("base", []byte(msg)), filepath.Join(dir, "theirs")
	run("-sign", "-inkey", private, "-in", in, "-out", theirs)
	der, err := os.ReadFile(theirs)
	if err != nil {
		t.Fatal(err)
	}
	wire := head + "Signature-Input: " + input + "\r\nSignature: " + httpsig.FormatBytes("sig1", der) + "\r\n\r\n"
	if _, err := verify(verifier(key), noon, wire); err != nil {
		t.Errorf("openssl's signature: %v", err)
	}
	ours, err := key.Sign([]byte(msg))
	if err != nil {
		t.Fatal(err)
	}
	run("-verify", "-pubin", "-inkey", public, "-in", in, "-sigfile", file("ours", ours))
}
