//go:build e2e

package command

import (
	"encoding/base64"
	"encoding/hex"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/command/internal/cli"
)

func TestOpenSSLKeyFormats(t *testing.T) {
	t.Parallel()
	f := files(t)
	write(t, f("msg"), "message")
	mustOpenssl(t, "ecparam", "-genkey", "-name", "SM2", "-out", f("original"))
	for _, options := range []string{"", "-outform DER", "-conv_form compressed", "-param_enc explicit"} {
		convert := append([]string{"ec", "-in", f("original")}, strings.Fields(options)...)
		mustOpenssl(t, append(convert, "-out", f("key"))...)
		mustOpenssl(t, append(convert, "-pubout", "-out", f("pub"))...)
		for _, key := range []string{"key", "original"} {
			mustSM(t, "sign", "--private-key", f(key), "--in", f("msg"), "--out", f("sig"))
			mustSM(t, "verify", "--public-key", f("pub"), "--in", f("msg"), "--sig", f("sig"))
		}
	}
	sig, err := gm.ParseSignature([]byte(read(t, f("sig"))))
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{
		string(sig[:]): 0, hex.EncodeToString(sig[:]): 0, base64.StdEncoding.EncodeToString(sig.ASN1()): 0,
		string(sig[1:]): cli.ExitUnverified, strings.Repeat("\x00", 64): cli.ExitUnverified,
		strings.Repeat("\xff", 64): cli.ExitUnverified,
	} {
		write(t, f("sig"), text)
		if _, code := runSM(t, "", "verify", "--public-key", f("pub"), "--in", f("msg"), "--sig", f("sig")); code != want {
			t.Errorf("signature %q: exit %d, want %d", text, code, want)
		}
	}
	mustOpenssl(t, "ecparam", "-genkey", "-name", "prime256v1", "-out", f("p256"))
	mustOpenssl(t, "ec", "-in", f("p256"), "-param_enc", "explicit", "-no_public", "-out", f("key"))
	if _, code := runSM(t, "", "sign", "--private-key", f("key"), "--in", f("msg"), "--out", f("sig")); code == 0 {
		t.Error("signed with a P-256 key")
	}
}

func TestPFXHint(t *testing.T) {
	t.Parallel()
	f := files(t)
	mustOpenssl(t, "genpkey", "-algorithm", "SM2", "-out", f("key"))
	mustOpenssl(t, "req", "-x509", "-key", f("key"), "-sm3", "-subj", "/CN=bureau", "-out", f("cert"))
	mustOpenssl(t, "pkcs12", "-export", "-inkey", f("key"), "-in", f("cert"), "-passout", "pass:x", "-out", f("pfx"))
	for options, command := range map[string][]string{
		"-nokeys":         {"pki", "show"},
		"-nocerts -noenc": {"sm", "sign", "--in", f("cert"), "--out", f("sig"), "--private-key"},
	} {
		_, _, err := runHere(t, "", append(command, f("pfx"))...)
		if err == nil || !strings.Contains(err.Error(), "openssl pkcs12 -in FILE "+options) {
			t.Errorf("%v: %v", command, err)
		}
		convert := []string{"pkcs12", "-in", f("pfx"), "-passin", "pass:x", "-out", f("converted")}
		mustOpenssl(t, append(convert, strings.Fields(options)...)...)
		if _, _, err := runHere(t, "", append(command, f("converted"))...); err != nil {
			t.Errorf("%v after following the hint: %v", command, err)
		}
	}
}

func TestTLSFilesInDER(t *testing.T) {
	t.Parallel()
	f := files(t)
	mustOpenssl(t, "ecparam", "-genkey", "-noout", "-name", "prime256v1", "-outform", "DER", "-out", f("key"))
	mustOpenssl(t, "req", "-x509", "-key", f("key"), "-subj", "/CN=portal", "-outform", "DER", "-out", f("cert"))
	if pair, err := cli.ReadWebKeyPair(f("cert"), f("key")); err != nil || pair.Leaf.Subject.CommonName != "portal" {
		t.Errorf("key pair: %v", err)
	}
	if _, err := cli.ReadPool(f("cert")); err != nil {
		t.Errorf("CA: %v", err)
	}
}
