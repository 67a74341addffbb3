package govern

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
)

// admitFlags are the flags of `member admit`.
type admitFlags struct {
	issuer
	config, dir, digest string
	vote                bool
}

func newMemberAdmit() *cobra.Command {
	f := &admitFlags{}
	cmd := cli.New(&cobra.Command{
		Use:   "admit REQUEST --ca DIR --keyring FILE (--standing FILE | --config FILE)",
		Short: "Admit a department by answering its join request",
		Long: `As the sharing authority, admit the department that sent a join request (xinqiao init). The command
issues its certificates, signs its membership and writes the reply file for xinqiao join.

With --standing, it works offline and also writes the signed change for xinqiao member submit. With
--config, it reads the snapshot from a running node on this machine and submits the change there.`,
		Example: "  xinqiao member admit renshe.request --ca ca --keyring authority/keys.xq --standing standing.json",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return pki.Advise(f.run(cmd, args[0], cli.Now(cmd)))
		},
	}, f.issuer.add, snapshot.AuthorityKeyFlags, cli.OutputFlag)
	flags := cmd.Flags()
	flags.String("standing", "", "governance snapshot file (xinqiao member list -o json)")
	flags.StringVar(&f.config, "config", "", "configuration file of the running node")
	flags.StringVar(&f.dir, "dir", ".", "directory with genesis.json and trust.json; the reply is written there")
	flags.StringVar(&f.digest, "request-sm3", "", "hash of the request, confirmed by the department")
	flags.BoolVar(&f.vote, "vote", false, "make the node a voter")
	cli.Require(cmd, "ca", "keyring")
	cmd.MarkFlagsOneRequired("standing", "config")
	cmd.MarkFlagsMutuallyExclusive("standing", "config")
	return cmd
}

func (f *admitFlags) run(cmd *cobra.Command, request string, now time.Time) error {
	documents, err := ledgerDocuments(f.dir)
	if err != nil {
		return err
	}
	s, err := snapshot.Part(cmd, admin.SnapshotQuery{})
	if err != nil {
		return err
	}
	a, err := readApplicant(request, s.Origin, f.hosts, now)
	if err != nil {
		return err
	}
	a.Member.Voter = f.vote
	if err := f.check(cmd, s, a); err != nil {
		return err
	}
	if err := a.print(cmd); err != nil {
		return err
	}
	order, err := f.sign(cmd, s, a, []byte(documents[pki.GenesisFile]), now)
	if err != nil {
		return err
	}
	next, err := s.After(gm.Emmansun(), order)
	if err != nil {
		return err
	}
	members, err := json.Marshal(next)
	if err != nil {
		return err
	}
	documents[pki.MembersFile] = string(members)
	reply, err := f.writeReply(f.dir, a, documents)
	if err != nil {
		return err
	}
	result := map[string]any{"department": a.Dept, "reply": reply, "submitted": f.config != ""}
	if err := f.deliver(cmd, order); err != nil {
		return err
	}
	digest, err := fileio.HashFile(cmd, filepath.Join(f.dir, pki.GenesisFile))
	if err != nil {
		return err
	}
	cli.Notef(cmd, "Send %s to the department, and confirm the genesis hash by telephone: %s\n", reply, digest)
	return cli.ShowJSON(cmd, result)
}

func (f *admitFlags) check(cmd *cobra.Command, s governance.Snapshot, a *applicant) error {
	if f.digest != "" && !strings.EqualFold(f.digest, a.fingerprint) {
		return cli.Exit(cli.ExitUnverified, cli.Hint(exchange.Errorf("the request's hash is %s", a.fingerprint),
			"do not use the file; ask the department to resend it, and investigate how it was delivered"))
	}
	if was := s.Member(a.Dept); was.Active || was.Version > 0 {
		return cli.Hint(exchange.Errorf("%s is or was a member already", a.Dept),
			"change or readmit it with xinqiao member set")
	}
	if err := governance.CheckAddresses(a.Dept, a.Member, s.ActiveMembers()); err != nil {
		return err
	}
	if !a.Member.Voter {
		return nil
	}
	return votersAfter(cmd, s, a.Dept, true)
}

// sign issues the applicant's certificates and returns the signed change that admits it.
func (f *admitFlags) sign(
	cmd *cobra.Command, s governance.Snapshot, a *applicant, genesis []byte, now time.Time,
) ([]byte, error) {
	keys, passphrase, err := snapshot.OpenAuthority(cmd)
	if err != nil {
		return nil, err
	}
	defer keys.Close()
	store, err := openCA(cmd, f.ca, f.caPassphraseFile, passphrase, now)
	if err != nil {
		return nil, err
	}
	defer store.Close()
	g, err := governance.ParseGenesis(genesis)
	if err != nil {
		return nil, err
	}
	if g.Origin != s.Origin || g.Root != rootPEM(store) {
		return nil, cli.Hint(errors.New("the CA, the snapshot and genesis.json do not belong to one ledger"),
			"check --ca and --dir")
	}
	if err := f.certify(store, a, now); err != nil {
		return nil, err
	}
	was := s.Member(a.Dept)
	warnOfQuorum(cmd, s, was.Pending)
	return snapshot.SignOrder(s, keys, now, was.Become(a.Member), was.Certify(a.Certs))
}

// deliver submits the signed change, or writes it for a node to submit.
func (f *admitFlags) deliver(cmd *cobra.Command, order []byte) error {
	if f.config != "" {
		list, err := cli.Call(cmd, admin.SubmitOrder(), order)
		return submitted(cmd, list, err)
	}
	if err := fileio.WriteFiles(f.dir, fileio.PrivateFile(pki.OrderFile, order)); err != nil {
		return err
	}
	path := filepath.Join(f.dir, pki.OrderFile)
	cli.Notef(cmd, "Wrote %s. Next, at any node, before the authority signs anything else: "+
		"xinqiao member submit --config node.yaml %s\n", path, path)
	return nil
}
