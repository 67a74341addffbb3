package audit

import (
	"errors"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

type erasureFlags struct {
	keys   keystore.Flags
	entry  uint64
	reason string
}

func newLedgerSignErasure() *cobra.Command {
	var f erasureFlags
	cmd := cli.New(&cobra.Command{
		Use:   "sign-erasure FILE --config FILE --keyring FILE [--entry INDEX --reason REASON]",
		Short: "Approve an erasure within the retention period",
		Long: `The first signer creates FILE with --entry and --reason. The second signs it without them. One is
an owner and the other a security administrator. Each first reads the access with xinqiao ledger
show. The approval is valid for a week. Signing erases nothing.`,
		Example: `  xinqiao ledger sign-erasure erase-42.xq --entry 42 --reason court \
    --config node.yaml --keyring owner.xq
  xinqiao ledger sign-erasure erase-42.xq --config node.yaml --keyring security.xq`,
		Args: cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return f.sign(cmd, args[0]) },
	}, f.keys.AddSigner, cli.ConfigFlag, cli.OutputFlag)
	flags := cmd.Flags()
	flags.String("standing", "", "read this snapshot instead of a node (xinqiao policy standing)")
	flags.Uint64Var(&f.entry, "entry", 0, "the ledger index of the access")
	flags.StringVar(&f.reason, "reason", "", "reason: request, court or error")
	cmd.MarkFlagsRequiredTogether("entry", "reason")
	return cmd
}

func (f *erasureFlags) sign(cmd *cobra.Command, path string) error {
	cfg, standing, err := snapshot.LoadWithRules(cmd)
	if err != nil {
		return err
	}
	x, err := f.readOrCreate(cmd, path, standing.Origin, cfg.Department)
	if err != nil {
		return cli.UsageError(cmd, err)
	}
	cli.Notef(cmd, "Permanent erasure of the details of entry %d\nReason: %s (%s)\n\n", x.Form.Entry, x.Form.Reason,
		x.Form.Reason.Basis())
	signed, err := f.keys.SignInto(cmd, path, &x.Bundle, func(by rule.Signer) error {
		if err := x.Sign(by, standing.Member(cfg.Department).Administrators, cli.Now(cmd)); err != nil {
			return cli.Hint(err, "the owner and the security administrator each run xinqiao ledger sign-erasure")
		}
		return nil
	})
	if !signed {
		return err
	}
	cli.Notef(cmd, "%d of 2 signatures. With both, run xinqiao ledger erase %d --reason %s --approval %s\n",
		len(x.Bundle.Signatures), x.Form.Entry, x.Form.Reason, cli.Visible(path))
	return cli.ShowJSON(cmd, map[string]any{"entry": x.Form.Entry, "signatures": len(x.Bundle.Signatures)})
}

func (f *erasureFlags) readOrCreate(cmd *cobra.Command, path, origin string, dept exchange.Dept) (
	none governance.Erasure, _ error) {
	switch content, err := os.ReadFile(path); {
	case err == nil && f.reason == "":
		return governance.ReadErasure(gm.Emmansun(), content)
	case err == nil:
		return none, exchange.Errorf("%s exists: countersign it without --entry and --reason, or name a new file", path)
	case f.reason == "" || !errors.Is(err, fs.ErrNotExist):
		return none, err
	}
	reason, err := ledger.ParseEraseReason(f.reason)
	if err != nil {
		return none, err
	}
	if reason == ledger.EraseRetention {
		return none, errors.New("an erasure after the retention period needs no approval")
	}
	form := governance.ErasureForm{Entry: f.entry, Reason: reason}
	return governance.NewErasure(gm.Emmansun(), origin, dept, form, cli.Now(cmd))
}
