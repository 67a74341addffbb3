package govern

import (
	"errors"
	"io/fs"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/joinfile"
	"xinqiao/ledger"
)

// applicant is a department whose join request the sharing authority is processing.
type applicant struct {
	governance.Admission
	fingerprint string // of the request
	sign, enc   cert.CSR
	webKey      []byte
	webCert     []byte // set by certify, like Certs
}

// readApplicant reads a join request. Its certificates may name the hosts of its addresses, and the approved hosts.
func readApplicant(path, origin string, approved []string, now time.Time) (*applicant, error) {
	request, err := joinfile.Read(path, joinfile.Request)
	if err != nil {
		return nil, cli.Hint(err, "use the .request file that xinqiao init wrote")
	}
	a, err := applicantOf(request, origin, now)
	if err == nil {
		err = a.checkHosts(approved)
	}
	if err != nil {
		return nil, exchange.Errorf("%s: %w", path, err)
	}
	return a, nil
}

func applicantOf(request joinfile.File, origin string, now time.Time) (a *applicant, err error) {
	a = &applicant{webKey: []byte(request.Documents[pki.RequestWebKey])}
	a.Admission, err = governance.ReadApplicant(origin,
		[]byte(request.Documents[pki.AdmissionFile]), []byte(request.Documents[pki.AdminsFile]), now)
	if err == nil {
		err = a.readCSRs(request)
	}
	if err != nil {
		return nil, err
	}
	a.fingerprint, err = request.Fingerprint()
	return a, err
}

// checkHosts refuses names in the certificate requests that are neither approved nor in the node's addresses.
func (a *applicant) checkHosts(approved []string) error {
	approved = slices.Concat(approved, hostsOf(a.Member))
	for _, csr := range []cert.CSR{a.sign, a.enc} {
		if refused := refusedHosts(csr, approved); len(refused) > 0 {
			return cli.Exit(cli.ExitDenied, unapprovedHosts(csr.Usage, refused))
		}
	}
	return nil
}

// hostsOf returns the host names in a member's addresses.
func hostsOf(m ledger.Member) (hosts []string) {
	for _, addr := range []string{m.Raft, m.Peer, m.Standby.Raft, m.Standby.Peer} {
		if host, _, err := net.SplitHostPort(strings.ToLower(addr)); err == nil {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

func (a *applicant) readCSRs(request joinfile.File) error {
	for name, csr := range map[string]*cert.CSR{pki.SignCSRFile: &a.sign, pki.EncCSRFile: &a.enc} {
		der, err := cert.DecodeCSR([]byte(request.Documents[name]))
		if err == nil {
			*csr, err = cert.ParseCSR(der)
		}
		if err != nil {
			return exchange.Errorf("%s: %w", name, err)
		}
		if csr.Dept != string(a.Dept) {
			return cli.Exit(cli.ExitDenied, exchange.Errorf("the %s request is for %s, not %s", csr.Usage, csr.Dept,
				a.Dept))
		}
	}
	return nil
}

// print shows what the authority is about to sign.
func (a *applicant) print(cmd *cobra.Command) error {
	m := a.Member
	cli.Notef(cmd, "Signing for %s: %s (%s), %s, raft %s, peer %s, vote %v\n",
		a.Dept, m.Name, m.NameEN, m.USCC, m.Raft, m.Peer, m.Voter)
	cli.Notef(cmd, "  request hash %s\n", a.fingerprint)
	return render.Administrators(cmd, cmd.ErrOrStderr(), m.Administrators)
}

// issuer holds the flags with which the sharing authority answers join requests.
type issuer struct {
	ca, caPassphraseFile string
	hosts                []string
}

func (f *issuer) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.ca, "ca", "", "CA directory")
	flags.StringVar(&f.caPassphraseFile, "ca-passphrase-file", "",
		"file with the CA keyring's passphrase, if different")
	flags.StringArrayVar(&f.hosts, "host", nil,
		"approve a certificate host name that is not in the node's addresses; repeatable")
}

// certify issues the applicant's three certificates.
func (f *issuer) certify(store *ca.Store, a *applicant, now time.Time) error {
	webCert, err := store.IssueWeb(string(a.Dept), a.webKey, a.sign.Hosts, now)
	if err != nil {
		return err
	}
	a.webCert = webCert
	a.Certs, err = issuePair(store, a.sign, a.enc, now)
	return err
}

// issuePair issues a department's signing and encryption certificates.
func issuePair(store *ca.Store, sign, enc cert.CSR, now time.Time) (ledger.Certs, error) {
	request := func(usage cert.Usage, csr cert.CSR) cert.Request {
		return cert.Request{Dept: csr.Dept, Usage: usage, Key: csr.Key, Hosts: csr.Hosts, Lifetime: days(pki.Days)}
	}
	pair := ca.PairRequest{Sign: request(cert.Signing, sign), Enc: request(cert.Encryption, enc)}
	chains, err := store.IssuePair(pair, now)
	return ledger.Certs{Sign: chains[cert.Signing], Enc: chains[cert.Encryption]}, err
}

// writeReply writes DIR/DEPARTMENT.reply with the applicant's certificates and the ledger's documents.
func (f *issuer) writeReply(dir string, a *applicant, documents map[string]string) (path string, err error) {
	reply := joinfile.File{Format: joinfile.Reply, Documents: map[string]string{
		pki.SignFile: string(cert.EncodePEM(a.Certs.Sign)),
		pki.EncFile:  string(cert.EncodePEM(a.Certs.Enc)),
		pki.WebFile:  string(a.webCert),
	}}
	maps.Copy(reply.Documents, documents)
	for _, name := range []string{pki.WebCAFile, ca.CRLFile} {
		if b, err := os.ReadFile(filepath.Join(f.ca, name)); err == nil {
			reply.Documents[name] = string(b)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return "", err
		}
	}
	path = replyPath(dir, a.Dept)
	return path, pki.WriteJoinFile(path, reply)
}

func replyPath(dir string, dept exchange.Dept) string {
	return filepath.Join(dir, string(dept)+".reply")
}

// ledgerDocuments reads the genesis file and the trust file that xinqiao genesis wrote to dir.
func ledgerDocuments(dir string) (map[string]string, error) {
	documents := map[string]string{}
	for _, name := range []string{pki.GenesisFile, pki.TrustFile} {
		b, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, cli.Hint(err, "set --dir to the directory that xinqiao genesis wrote")
		}
		documents[name] = string(b)
	}
	return documents, nil
}
