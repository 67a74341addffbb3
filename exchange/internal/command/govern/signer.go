package govern

import (
	"encoding/json"
	"errors"
	"path/filepath"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
)

// A signer signs one change after another, and issues the certificates that go with them. It opens the authority's
// keyring and each CA when it first needs them.
type signer struct {
	issuer
	cmd *cobra.Command
	dir string // has genesis.json and trust.json, and gets the replies

	snapshot governance.Snapshot // as it will be after the changes that are signed so far
	admitted []*applicant

	keys       *keyring.Keyring
	passphrase []byte
	stores     map[string]*ca.Store // by directory
}

func (s *signer) close() {
	if s.keys != nil {
		s.keys.Close()
	}
	for _, store := range s.stores {
		store.Close()
	}
}

func (s *signer) openKeys() (err error) {
	if s.keys == nil {
		s.keys, s.passphrase, err = snapshot.OpenAuthority(s.cmd)
	}
	return err
}

func (s *signer) openCA(dir string) (*ca.Store, error) {
	if dir == "" {
		return nil, cli.Usagef(s.cmd, "admissions and renewals need --ca")
	}
	dir = filepath.Clean(dir)
	if store := s.stores[dir]; store != nil {
		return store, nil
	}
	if err := s.openKeys(); err != nil {
		return nil, err
	}
	store, err := openCA(s.cmd, dir, s.caPassphraseFile, s.passphrase, cli.Now(s.cmd))
	if err != nil {
		return nil, err
	}
	if s.stores == nil {
		s.stores = map[string]*ca.Store{}
	}
	s.stores[dir] = store
	return store, nil
}

// sign signs changes as the next order.
func (s *signer) sign(changes ...ledger.FactChange) error {
	if err := s.openKeys(); err != nil {
		return err
	}
	order, err := snapshot.SignProven(s.cmd, s.snapshot, s.keys, changes...)
	if err != nil {
		return err
	}
	s.snapshot, err = s.snapshot.After(gm.Emmansun(), order)
	return err
}

// checkApplicant refuses an admission that does not fit the members, including those that were just admitted.
func (s *signer) checkApplicant(a *applicant) error {
	if was := s.snapshot.Member(a.Dept); was.Active || was.Version > 0 {
		return cli.Hint(exchange.Errorf("%s is or was a member already", a.Dept),
			"change or readmit it with xinqiao member set")
	}
	if err := governance.CheckAddresses(a.Dept, a.Member, s.snapshot.ActiveMembers()); err != nil {
		return err
	}
	if !a.Member.Voter {
		return nil
	}
	return votersAfter(s.cmd, s.snapshot, a.Dept, true)
}

// ledgerCA opens the CA for admissions, and checks that it and the files for the replies belong to the snapshot's
// ledger.
func (s *signer) ledgerCA() (*ca.Store, error) {
	documents, err := ledgerDocuments(s.dir)
	if err != nil {
		return nil, err
	}
	g, err := governance.ParseGenesis([]byte(documents[pki.GenesisFile]))
	if err != nil {
		return nil, err
	}
	store, err := s.openCA(s.ca)
	if err != nil {
		return nil, err
	}
	if g.Origin != s.snapshot.Origin || g.Root != rootPEM(store) {
		return nil, cli.Hint(errors.New("the CA, the snapshot and genesis.json do not belong to one ledger"),
			"check --ca and --dir")
	}
	return store, nil
}

// admit issues an applicant's certificates, and signs its membership.
func (s *signer) admit(a *applicant) error {
	store, err := s.ledgerCA()
	if err != nil {
		return err
	}
	if err := s.certify(store, a, cli.Now(s.cmd)); err != nil {
		return err
	}
	was := s.snapshot.Member(a.Dept)
	warnOfQuorum(s.cmd, s.snapshot, was.Pending)
	if err := s.sign(was.Become(a.Member), was.Certify(a.Certs)); err != nil {
		return err
	}
	s.admitted = append(s.admitted, a)
	return nil
}

// writeJoinReplies writes a reply for each department that was admitted. Each lists all members, the new ones too.
func (s *signer) writeJoinReplies() error {
	if len(s.admitted) == 0 {
		return nil
	}
	documents, err := ledgerDocuments(s.dir)
	if err != nil {
		return err
	}
	members, err := json.Marshal(s.snapshot.Membership())
	if err != nil {
		return err
	}
	documents[pki.MembersFile] = string(members)
	digest, err := fileio.HashFile(s.cmd, filepath.Join(s.dir, pki.GenesisFile))
	if err != nil {
		return err
	}
	for _, a := range s.admitted {
		reply, err := s.writeReply(s.dir, a, documents)
		if err != nil {
			return err
		}
		cli.Notef(s.cmd, "Send %s to the department, and confirm the genesis hash by telephone: %s\n", reply, digest)
	}
	return nil
}
