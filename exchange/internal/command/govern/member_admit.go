package govern

import (
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/bureau"
	"xinqiao/exchange/internal/command/internal/cli"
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

With --standing, it works offline and adds the signed change to order.xq, beside the reply. With
--config, it reads the snapshot from a running node on this machine and submits the change there.
To admit several departments at once, use xinqiao authority sign.`,
		Example: "  xinqiao member admit renshe.request --ca ca --keyring authority/keys.xq --standing inbox.json",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return pki.Advise(f.run(cmd, args[0]))
		},
	}, f.issuer.add, snapshot.AuthorityKeyFlags, cli.OutputFlag)
	flags := cmd.Flags()
	flags.String("standing", "", "inbox or other governance snapshot (xinqiao authority fetch)")
	flags.StringVar(&f.config, "config", "", "configuration file of the running node")
	flags.StringVar(&f.dir, "dir", ".", "directory with genesis.json and trust.json; the reply is written there")
	flags.StringVar(&f.digest, "request-sm3", "", "hash of the request, confirmed by the department")
	flags.BoolVar(&f.vote, "vote", false, "make the node a voter")
	cli.Require(cmd, "ca", "keyring")
	cmd.MarkFlagsOneRequired("standing", "config")
	cmd.MarkFlagsMutuallyExclusive("standing", "config")
	return cmd
}

func (f *admitFlags) run(cmd *cobra.Command, request string) error {
	if _, err := ledgerDocuments(f.dir); err != nil { // before order.xq is looked for there
		return err
	}
	s, err := snapshot.Part(cmd, admin.SnapshotQuery{})
	if err != nil {
		return err
	}
	outbox := filepath.Join(f.dir, pki.OrderFile)
	if f.config == "" { // an earlier admission there has had its reply, so it must not be lost
		if s, err = snapshot.After(outbox, s); err != nil {
			return err
		}
	}
	a, err := readApplicant(request, s.Origin, f.hosts, cli.Now(cmd))
	if err != nil {
		return err
	}
	a.Member.Voter = f.vote
	if f.digest != "" && !strings.EqualFold(f.digest, a.fingerprint) {
		return cli.Exit(cli.ExitUnverified, cli.Hint(exchange.Errorf("the request's hash is %s", a.fingerprint),
			"do not use the file; ask the department to resend it, and investigate how it was delivered"))
	}
	signer := &signer{cmd: cmd, issuer: f.issuer, dir: f.dir, snapshot: s}
	defer signer.close()
	if err := signer.checkApplicant(a); err != nil {
		return err
	}
	if err := a.print(cmd); err != nil {
		return err
	}
	if err := signer.admit(a); err != nil {
		return err
	}
	if err := signer.writeJoinReplies(); err != nil {
		return err
	}
	if err := f.deliver(cmd, outbox, signer.snapshot); err != nil {
		return err
	}
	return cli.ShowJSON(cmd,
		map[string]any{"department": a.Dept, "reply": replyPath(f.dir, a.Dept), "submitted": f.config != ""})
}

// deliver submits the signed change, or writes it for a node to submit.
func (f *admitFlags) deliver(cmd *cobra.Command, outbox string, s governance.Snapshot) error {
	if f.config == "" {
		if err := snapshot.WriteOutbox(cmd, outbox, s); err != nil {
			return err
		}
		snapshot.NoteNext(cmd, outbox)
		return nil
	}
	cfg, err := cli.LoadConfig(cmd)
	if err != nil {
		return err
	}
	_, err = submit(cmd, bureau.Node{Config: &cfg}, governance.Outbox{Orders: s.Ahead()})
	return err
}
