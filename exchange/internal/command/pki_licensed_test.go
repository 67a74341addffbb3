//go:build e2e

package command

import (
	"errors"
	"os"
	"strings"
	"testing"

	"xinqiao/crypto/cert"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/pki"
)

// TestPKILicensed has openssl play a licensed CA, with a CA between its root and the
// department, whose keys the exchange then certifies once more.
func TestPKILicensed(t *testing.T) {
	t.Parallel()
	const sigopt, id = "-sigopt", "distid:1234567812345678"
	o := newPKIOffice(t)
	o.csr(t, "minzheng", "m")
	p := o.path
	if err := os.Mkdir(p("l"), 0o700); err != nil {
		t.Fatal(err)
	}
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(p(name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const ca = "basicConstraints=critical,CA:TRUE\nkeyUsage=critical,keyCertSign,cRLSign\nsubjectKeyIdentifier=hash\n"
	const leaf = "basicConstraints=critical,CA:FALSE\nsubjectKeyIdentifier=hash\nauthorityKeyIdentifier=keyid\n"
	write("l/ca.ext", ca+"authorityKeyIdentifier=keyid\n")
	write("l/sign.ext", leaf+"keyUsage=critical,digitalSignature,nonRepudiation\n")
	write("l/enc.ext", leaf+"keyUsage=critical,keyEncipherment,dataEncipherment,keyAgreement\n")
	for _, name := range []string{"root", "sub"} {
		mustOpenssl(t, "genpkey", "-algorithm", "SM2", "-out", p("l/"+name+".key"))
	}
	mustOpenssl(t, "req", "-x509", "-new", "-key", p("l/root.key"), "-sm3", sigopt, id, "-subj", "/C=CN/O=licensed/CN=licensed root", "-days", "3000",
		"-addext", "keyUsage=critical,keyCertSign,cRLSign", "-out", p("l/root.pem"))
	mustOpenssl(t, "req", "-new", "-key", p("l/sub.key"), "-sm3", sigopt, id, "-subj", "/C=CN/O=licensed/CN=licensed sub", "-out", p("l/sub.csr"))
	certify := func(csr, above, subject, ext, out string) {
		t.Helper()
		mustOpenssl(t, "x509", "-req", "-in", p(csr), "-CA", p("l/"+above+".pem"), "-CAkey", p("l/"+above+".key"), "-CAcreateserial", "-sm3",
			sigopt, id, "-vfyopt", id, "-subj", subject, "-days", "1000", "-extfile", p("l/"+ext+".ext"), "-out", p("l/"+out+".pem"))
	}
	certify("l/sub.csr", "root", "/C=CN/O=licensed/CN=licensed sub", "ca", "sub")
	for _, usage := range []string{"sign", "enc"} {
		certify("m/"+usage+".csr", "sub", "/C=CN/O=Bureau of Civil Affairs/CN=minzheng", usage, usage)
	}
	certify("m/enc.csr", "sub", "/CN=somebody", "sign", "swapped")
	o.csr(t, "gongan", "g")
	certify("g/sign.csr", "sub", "/CN=gongan", "sign", "other")

	licensed := func(sign, enc, root, between string) []string {
		args := []string{"--licensed-sign", p(sign), "--licensed-enc", p(enc)}
		if between != "" {
			args = append(args, "--licensed-chain", p(between))
		}
		if root != "" {
			args = append(args, "--licensed-ca", p(root))
		}
		return args
	}
	csr := append([]string{"csr", "--dept", "minzheng", "--keyring", p("m/keys.xq"), "--out", p("m")}, o.dept...)
	_, told := mustPKI(t, append(csr, licensed("l/sign.pem", "l/enc.pem", "", "l/sub.pem")...)...)
	if !strings.Contains(told, "--licensed-chain "+pki.LicensedChainFile) {
		t.Errorf("csr tells %s", told)
	}
	_, told = mustPKI(t, o.args("issue", "minzheng", "m", licensed("m/"+pki.LicensedSignFile, "m/"+pki.LicensedEncFile, "l/root.pem", "m/"+pki.LicensedChainFile)...)...)
	if !strings.Contains(told, "Bureau of Civil Affairs") {
		t.Errorf("the operator is not shown the licensed subject: %s", told)
	}
	rows := o.rows(t)
	if len(rows) != 2 || rows[0].Licensed == nil || rows[1].Licensed == nil || !strings.Contains(rows[1].Licensed.Subject, "Bureau of Civil Affairs") ||
		rows[0].Licensed.Fingerprint == rows[1].Licensed.Fingerprint {
		t.Errorf("register: %+v", rows)
	}
	if _, err := cert.Inspect(o.chain(t, "m/sign.pem")); err != nil {
		t.Errorf("what is issued is not of the exchange's profile: %v", err)
	}
	for name, test := range map[string]struct {
		args []string
		exit int
		kind error
	}{
		"another root":       {licensed("l/sign.pem", "l/enc.pem", "offline/root.pem", "l/sub.pem"), cli.ExitUnverified, cert.ErrLicensed},
		"without the CA":     {licensed("l/sign.pem", "l/enc.pem", "l/root.pem", ""), cli.ExitUnverified, cert.ErrLicensed},
		"swapped":            {licensed("l/enc.pem", "l/sign.pem", "l/root.pem", "l/sub.pem"), cli.ExitUnverified, cert.ErrLicensed},
		"one for both":       {licensed("l/sign.pem", "l/sign.pem", "l/root.pem", "l/sub.pem"), cli.ExitUnverified, cert.ErrLicensed},
		"another's":          {licensed("l/other.pem", "l/enc.pem", "l/root.pem", "l/sub.pem"), cli.ExitUnverified, pki.ErrLicensedKey},
		"of the other key":   {licensed("l/swapped.pem", "l/enc.pem", "l/root.pem", "l/sub.pem"), cli.ExitUnverified, pki.ErrLicensedKey},
		"the exchange's own": {licensed("m/sign.pem", "l/enc.pem", "l/root.pem", "l/sub.pem"), cli.ExitFailed, nil},
		"no root":            {licensed("l/sign.pem", "l/enc.pem", "", "l/sub.pem"), cli.ExitUsage, nil},
		"half of them":       {[]string{"--licensed-sign", p("l/sign.pem"), "--licensed-ca", p("l/root.pem")}, cli.ExitUsage, nil},
	} {
		_, _, err := runPKI(t, o.args("issue", "minzheng", "m", test.args...)...)
		if code := cli.ExitCode(err); test.exit == cli.ExitFailed && code == 0 || test.exit != cli.ExitFailed && code != test.exit || test.kind != nil && !errors.Is(err, test.kind) {
			t.Errorf("%s: exit %d, %v", name, cli.ExitCode(err), err)
		}
	}
	if _, _, err := runPKI(t, append(csr, licensed("l/other.pem", "l/enc.pem", "", "")...)...); !errors.Is(err, pki.ErrLicensedKey) {
		t.Errorf("csr with another's licensed certificate: %v", err)
	}
	if got := o.rows(t); len(got) != 2 {
		t.Errorf("%d certificates on the register after refusals", len(got))
	}

	// The same certificates as CAs deliver them: one unordered PKCS #7 file, and the root in DER.
	mustOpenssl(t, "crl2pkcs7", "-nocrl", "-certfile", p("l/root.pem"), "-certfile", p("l/enc.pem"),
		"-certfile", p("l/sub.pem"), "-certfile", p("l/sign.pem"), "-outform", "DER", "-out", p("l/all.p7b"))
	mustOpenssl(t, "x509", "-in", p("l/root.pem"), "-outform", "DER", "-out", p("l/root.cer"))
	mustPKI(t, append(csr, licensed("l/all.p7b", "l/all.p7b", "", "")...)...)
	mustPKI(t, o.args("issue", "minzheng", "m", licensed("m/"+pki.LicensedSignFile, "m/"+pki.LicensedEncFile, "l/root.cer", "")...)...)
	if got := o.rows(t); len(got) != 4 {
		t.Errorf("%d certificates on the register, want 4", len(got))
	}
	untrusted := licensed("l/all.p7b", "l/all.p7b", "offline/root.pem", "")
	if _, _, err := runPKI(t, o.args("issue", "minzheng", "m", untrusted...)...); !errors.Is(err, cert.ErrLicensed) {
		t.Errorf("the root inside the bundle is trusted: %v", err)
	}
	if out, _ := mustPKI(t, "show", p("l/all.p7b"), "-o", "json"); strings.Count(out, `"fingerprint"`) != 4 {
		t.Errorf("pki show: %s", out)
	}
}
