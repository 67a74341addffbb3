package govern

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
)

// fromRequests bootstraps a ledger from join requests, and writes a reply to each.
func (f *genesisFlags) fromRequests(cmd *cobra.Command, requests []string, now time.Time) error {
	if f.origin == "" || f.baseline == "" || f.ca == "" {
		return cli.Usagef(cmd, "join requests need --origin, --baseline and --ca")
	}
	if !checkpoint.ValidOrigin(f.origin) {
		return cli.Usagef(cmd, "--origin %q: want one line of text, such as city.example/ledger", f.origin)
	}
	applicants, err := f.readApplicants(cmd, requests, now)
	if err != nil {
		return err
	}
	bootstrap := governance.BootstrapConfig{Origin: f.origin, At: now}
	if bootstrap.Baseline, err = f.readBaseline(applicants); err != nil {
		return err
	}
	keys, err := f.certifyAll(cmd, &bootstrap, applicants)
	if err != nil {
		return err
	}
	defer keys.Close()
	if err := f.write(keys, bootstrap); err != nil {
		return err
	}
	documents, err := ledgerDocuments(f.out)
	if err != nil {
		return err
	}
	for _, a := range applicants {
		reply, err := f.writeReply(f.out, a, documents)
		if err != nil {
			return err
		}
		cli.Notef(cmd, "Send %s to %s.\n", reply, a.Dept)
	}
	digest, err := fileio.HashFile(cmd, filepath.Join(f.out, pki.GenesisFile))
	if err != nil {
		return err
	}
	cli.Notef(cmd, "Confirm each request's hash and this genesis hash by telephone: %s\n", digest)
	return f.printResult(cmd, bootstrap)
}

func (f *genesisFlags) readApplicants(cmd *cobra.Command, requests []string, now time.Time) ([]*applicant, error) {
	var applicants []*applicant
	members, voters := map[exchange.Dept]ledger.Member{}, 0
	for _, path := range requests {
		a, err := readApplicant(path, f.origin, f.hosts, now)
		if err != nil {
			return nil, err
		}
		if _, twice := members[a.Dept]; twice {
			return nil, cli.Usagef(cmd, "two requests are from %s", a.Dept)
		}
		if err := governance.CheckAddresses(a.Dept, a.Member, members); err != nil {
			return nil, exchange.Errorf("%s: %w", path, err)
		}
		if a.Member.Voter = len(f.voters) == 0 || slices.Contains(f.voters, string(a.Dept)); a.Member.Voter {
			voters++
		}
		applicants, members[a.Dept] = append(applicants, a), a.Member
	}
	for _, name := range f.voters {
		if _, ok := members[exchange.Dept(name)]; !ok {
			return nil, cli.Usagef(cmd, "--voters: no request is from %s", name)
		}
	}
	if voters != 3 && voters != 5 && voters != 7 {
		return nil, cli.UsageError(cmd, cli.Hint(exchange.Errorf("%d members would vote: want 3, 5 or 7", voters),
			"give at least three requests, and choose the voters with --voters"))
	}
	return applicants, nil
}

func (f *genesisFlags) readBaseline(applicants []*applicant) ([]byte, error) {
	text, err := os.ReadFile(f.baseline)
	if err != nil {
		return nil, cli.Hint(err, "start from the example: xinqiao manual config/baseline.yaml > baseline.yaml")
	}
	var s governance.Snapshot
	for _, a := range applicants {
		s.Members = append(s.Members, governance.SnapshotMember{Department: a.Dept, Member: a.Member})
	}
	change, err := s.NewBaseline(text)
	return change.Content, err
}

// certifyAll issues the certificates of the authority and the applicants, and returns the authority's keyring.
func (f *genesisFlags) certifyAll(
	cmd *cobra.Command, bootstrap *governance.BootstrapConfig, applicants []*applicant,
) (*keyring.Keyring, error) {
	passphrase, err := keystore.ReadPassphrase(cli.Flag(cmd, "passphrase-file"), keystore.EnvPassphrase)
	if err != nil {
		return nil, err
	}
	store, err := openCA(cmd, f.ca, f.caPassphraseFile, passphrase, bootstrap.At)
	if err != nil {
		return nil, err
	}
	defer store.Close()
	keys, err := keystore.OpenOrCreate(cmd, cli.Flag(cmd, "keyring"), passphrase)
	if err != nil {
		return nil, exchange.Errorf("open the authority's keyring: %w", err)
	}
	bootstrap.Root = store.Root().DER()
	if err := authorityCertificates(filepath.Dir(cli.Flag(cmd, "keyring")), store, keys, bootstrap); err != nil {
		return nil, err
	}
	for _, a := range applicants {
		if err := a.print(cmd); err != nil {
			return nil, err
		}
		if err := f.certify(store, a, bootstrap.At); err != nil {
			return nil, err
		}
		bootstrap.Members = append(bootstrap.Members, a.Admission)
	}
	return keys, nil
}

// authorityCertificates reads the certificates beside the authority's keyring, or issues them with the root CA.
func authorityCertificates(dir string, store *ca.Store, keys *keyring.Keyring, to *governance.BootstrapConfig) error {
	_, err := os.Stat(filepath.Join(dir, pki.SignFile))
	if errors.Is(err, fs.ErrNotExist) {
		if !store.IsRoot() {
			return cli.Hintf(exchange.Errorf("%s has no certificates of the authority", dir),
				"issue them with the root CA: xinqiao pki issue --ca ROOT --dept authority --keyring FILE --out %s",
				dir)
		}
		err = issueAuthority(store, keys, dir, to.At)
	}
	if err == nil {
		to.Sign, err = fileio.ReadCertificate(filepath.Join(dir, pki.SignFile))
	}
	if err == nil {
		to.Enc, err = fileio.ReadCertificate(filepath.Join(dir, pki.EncFile))
	}
	return err
}

func issueAuthority(store *ca.Store, keys *keyring.Keyring, dir string, now time.Time) error {
	sign, enc, err := keystore.NewestKeys(keys)
	if err != nil {
		return err
	}
	request := func(usage cert.Usage, key gm.PublicKey) cert.Request {
		return cert.Request{Dept: string(exchange.Authority), Usage: usage, Key: key, Lifetime: days(pki.Days)}
	}
	pair := ca.PairRequest{Sign: request(cert.Signing, sign.Public()), Enc: request(cert.Encryption, enc.Public())}
	return writeCertificates(store, pair, dir, now)
}

func rootPEM(store *ca.Store) string { return string(cert.EncodePEM(store.Root().DER())) }
