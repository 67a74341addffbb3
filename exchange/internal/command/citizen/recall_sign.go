package citizen

import (
	"errors"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/policy/rule"
)

type recallFlags struct {
	keys                   keystore.Flags
	item, from, to, reason string
	load                   uint64
}

func newRecallSign() *cobra.Command {
	var f recallFlags
	cmd := cli.New(&cobra.Command{
		Use:   "sign FILE --config FILE --keyring FILE [--item ITEM --from TIME --reason TEXT]",
		Short: "Create or countersign a recall",
		Long: `The first signer creates FILE with --item, --from and --reason. The second signs it without them.
One is an owner and the other a security administrator. Correct the data first: responses after
the period are not recalled. Times without a zone are China time.`,
		Example: `  xinqiao recall sign recall.xq --item housing/homes --from 2026-12-01 --reason 导出缺少两个区 \
    --config node.yaml --keyring owner.xq
  xinqiao recall sign recall.xq --config node.yaml --keyring security.xq`,
		Args: cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return f.signRecall(cmd, args[0]) },
	}, f.keys.AddSigner, cli.OutputFlag)
	flags := cmd.Flags()
	flags.String("config", "", "node configuration file")
	flags.String("standing", "", "read this snapshot instead of a node (xinqiao policy standing)")
	flags.StringVar(&f.item, "item", "", "the item whose responses are recalled")
	flags.StringVar(&f.from, "from", "", "the first day of the period, or its start as 2026-12-01T08:30")
	flags.StringVar(&f.to, "to", "", "the last day of the period, or its end (default: now)")
	flags.StringVar(&f.reason, "reason", "", "what was wrong; every member can read it")
	flags.Uint64Var(&f.load, "load", 0, "instead of a period, a load's entry (xinqiao catalogue show ITEM --loads)")
	cli.Require(cmd, "config")
	cmd.MarkFlagsRequiredTogether("item", "reason")
	for _, other := range []string{"from", "to", "standing"} {
		cmd.MarkFlagsMutuallyExclusive("load", other)
	}
	return cmd
}

func (f *recallFlags) signRecall(cmd *cobra.Command, path string) error {
	if (f.item == "") != (f.from == "" && f.load == 0) {
		return cli.Usagef(cmd, "--item goes together with --from or --load")
	}
	cfg, standing, err := snapshot.LoadWithRules(cmd)
	if err != nil {
		return err
	}
	r, err := f.readOrCreate(cmd, path, standing.Origin, cfg.Department)
	if err != nil {
		return cli.UsageError(cmd, err)
	}
	printRecallForm(cmd, cmd.ErrOrStderr(), r.Form)
	signed, err := f.keys.SignInto(cmd, path, &r.Bundle, func(by rule.Signer) error {
		if err := r.Sign(by, standing.Member(cfg.Department).Administrators, time.Now()); err != nil {
			return cli.Hint(err, "the owner and the security administrator each run xinqiao recall sign")
		}
		return nil
	})
	if !signed {
		return err
	}
	cli.Notef(cmd, "%d of 2 signatures. With both, run xinqiao recall publish %s\n",
		len(r.Bundle.Signatures), cli.Visible(path))
	return cli.ShowJSON(cmd, map[string]any{"id": r.ID, "signatures": len(r.Bundle.Signatures)})
}

func (f *recallFlags) readOrCreate(cmd *cobra.Command, path, origin string, holder exchange.Dept) (
	none governance.Recall, err error) {
	switch content, err := os.ReadFile(path); {
	case err == nil && f.item+f.to == "":
		return governance.ReadRecall(gm.Emmansun(), content)
	case err == nil:
		return none, exchange.Errorf("%s exists: countersign it without --item and --to, or name a new file", path)
	case f.item == "" || !errors.Is(err, fs.ErrNotExist):
		return none, err
	case f.load != 0:
		return f.createForLoad(cmd, origin, holder)
	}
	now := time.Now()
	form := exchange.RecallForm{Item: exchange.Item(f.item), To: now, Reason: f.reason}
	if form.From, err = (normalize.Format{}).Time(f.from); err != nil {
		return none, exchange.Errorf("--from: %w", err)
	}
	if f.to != "" {
		if form.To, err = (normalize.Format{}).Time(f.to); err != nil {
			return none, exchange.Errorf("--to: %w", err)
		}
		if !strings.Contains(f.to, ":") && form.To.Before(now) { // a whole day, as far as it has passed
			form.To = form.To.Add(min(24*time.Hour, now.Sub(form.To)))
		}
	}
	return governance.NewRecall(gm.Emmansun(), origin, holder, form, now)
}

func (f *recallFlags) createForLoad(cmd *cobra.Command, origin string, holder exchange.Dept) (
	none governance.Recall, err error) {
	history, err := cli.Call(cmd, admin.ListLoads(), exchange.Item(f.item))
	if err != nil {
		return none, err
	}
	now := time.Now()
	form, found := governance.RecallOfLoad(history, f.load, now)
	if !found {
		return none, exchange.Errorf("entry %d is not a load of %s", f.load, f.item)
	}
	form.Reason = f.reason
	return governance.NewRecall(gm.Emmansun(), origin, holder, form, now)
}
