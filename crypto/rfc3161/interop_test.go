//go:build e2e

package rfc3161_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/rfc3161"
)

// A folder is where an outside program works.
type folder struct {
	*testing.T
	dir string
}

func (f folder) write(name string, content []byte) {
	if err := os.WriteFile(filepath.Join(f.dir, name), content, 0o600); err != nil {
		f.Fatal(err)
	}
}

func (f folder) read(name string) []byte { return must(os.ReadFile(filepath.Join(f.dir, name))) }

func (f folder) run(program string, args ...string) {
	f.Helper()
	command := exec.CommandContext(f.Context(), program, args...)
	command.Dir = f.dir
	if out, err := command.CombinedOutput(); err != nil {
		f.Fatalf("%s %s: %v\n%s", program, args, err, out)
	}
}

func (f folder) openssl(args string) { f.run("openssl", strings.Fields(args)...) }

const opensslConfig = `[tsa]
default_tsa = ours
[ours]
serial = serial
signer_cert = signer.pem
signer_key = signer.key
default_policy = 1.2.3.4.1
other_policies = 1.2.3.9
digests = sha256, sha512, sm3
accuracy = secs:1, millisecs:500, microsecs:100
clock_precision_digits = 3
ordering = yes
tsa_name = yes
ess_cert_id_chain = yes
ess_cert_id_alg = %s
[req]
distinguished_name = req
[authority]
basicConstraints = critical, CA:true
[stamping]
extendedKeyUsage = critical, timeStamping
`

func TestOpenSSLTokens(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip("openssl is not installed")
	}
	const p256, p384 = "ec -pkeyopt ec_paramgen_curve:P-256", "ec -pkeyopt ec_paramgen_curve:P-384"
	for _, c := range []struct {
		name, key, certificateID, options string
		hash                              rfc3161.Hash
		anchors                           string
		err                               error
	}{
		{"RSA", "rsa:2048", "sha1", "-sha256 -chain ca.pem", rfc3161.SHA256, "root.pem", nil},
		{"ECDSA", p256, "sha256", "-sha256 -chain ca.pem", rfc3161.SM3, "root.pem", nil},
		{"intermediate given", p384, "sha512", "-sha384", rfc3161.SHA512, "ca.pem", nil},
		{"intermediate missing", p256, "sha256", "-sha256", rfc3161.SHA256, "root.pem", rfc3161.ErrUntrusted},
		{"SHA-1", p256, "sha1", "-sha1", rfc3161.SHA256, "ca.pem", rfc3161.ErrUnsupported},
		{"short key", "rsa:1024", "sha1", "-sha256", rfc3161.SHA256, "ca.pem", rfc3161.ErrUnsupported},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			f := folder{t, t.TempDir()}
			f.write("config", fmt.Appendf(nil, opensslConfig, c.certificateID))
			certify := func(name, key, options string) {
				f.openssl(fmt.Sprintf("req -config config -x509 -noenc -subj /CN=%[1]s -keyout %[1]s.key "+
					"-out %[1]s.pem -newkey %s %s", name, key, options))
			}
			certify("root", p256, "-extensions authority")
			certify("ca", p256, "-extensions authority -CA root.pem -CAkey root.key")
			certify("signer", c.key, "-extensions stamping -CA ca.pem -CAkey ca.key")
			ask := func(h rfc3161.Hash) (*rfc3161.Token, error) {
				request := must(rfc3161.NewRequest(h, []byte(data), "1.2.3.9"))
				f.write("request", request.DER)
				f.openssl("ts -reply -config config -queryfile request -out reply " + c.options)
				return request.Accept(f.read("reply"))
			}
			_, err := ask(rfc3161.SHA384)
			wantError(t, err, rfc3161.ErrRejected, `badAlg, "Message digest algorithm is not supported."`)
			token := must(ask(c.hash))
			got, err := verify(token.DER, token.Time, f.read(c.anchors))
			if c.err != nil {
				wantError(t, err, c.err, "")
			} else if err != nil || got.Authority != "CN=signer" ||
				got.NoLaterThan.Sub(token.Time) != 1500100*time.Microsecond {
				t.Errorf("%s, %v: %v", got.Authority, got.NoLaterThan, err)
			}
		})
	}
}

func TestBouncyCastleTokens(t *testing.T) {
	t.Parallel()
	jars := []string{"/usr/share/java/bcprov.jar", "/usr/share/java/bcpkix.jar", "/usr/share/java/bcutil.jar"}
	for _, jar := range jars {
		if _, err := os.Stat(jar); err != nil {
			t.Skip("java is not installed with Bouncy Castle (Debian: libbcpkix-java, libbcutil-java)")
		}
	}
	if _, err := exec.LookPath("javac"); err != nil {
		t.Skip("java is not installed")
	}
	f := folder{t, t.TempDir()}
	requests := map[string]*rfc3161.Request{
		"SM3withSM2":           must(rfc3161.NewRequest(rfc3161.SM3, []byte(data), "")),
		"SHA256withRSAandMGF1": must(rfc3161.NewRequest(rfc3161.SHA256, []byte(data), "")), // RSA-PSS
	}
	args := []string{"-XX:TieredStopAtLevel=1", "-cp", strings.Join(jars, ":"),
		must(filepath.Abs("testdata/Authority.java")), "."}
	for algorithm, request := range requests {
		f.write(algorithm+".tsq", request.DER)
		args = append(args, algorithm)
	}
	f.run("java", args...)
	for algorithm, request := range requests {
		token := must(request.Accept(f.read(algorithm + ".tsr")))
		got, err := verify(token.DER, issued(), f.read(algorithm+".der"))
		if err != nil || got.Authority != "CN=Bouncy Castle TSA" || got.NoLaterThan.Sub(issued()) != time.Second {
			t.Errorf("%s: %s, %v: %v", algorithm, got.Authority, got.NoLaterThan, err)
		}
	}
}
