package start

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/command/internal/trial"
	"xinqiao/exchange/internal/node/host"
)

// trialItem is an item of the trial's holder, with the most revealing view of each field that the requester may see.
type trialItem struct {
	exchange.CatalogueItem
	views   []exchange.View
	host    exchange.Dept        // the holder's active one
	statute string               // one that its rules cite, if any
	bases   []exchange.BasisKind // that its rules accept from the requester
	perCase uint32               // the lowest limit of reads in one case; 0 if its rules have none
}

// needsDuty reports whether the item's rules accept a statutory duty but no consent.
func (item trialItem) needsDuty() bool {
	return slices.Contains(item.bases, exchange.BasisStatutoryDuty) && !slices.Contains(item.bases, exchange.BasisConsent)
}

// runningHolder returns the holder's active host and its configuration.
func runningHolder(cmd *cobra.Command, t *trial.Trial) (host exchange.Dept, cfg host.Config, err error) {
	if err := t.Check(); err != nil {
		return host, cfg, trialError(err)
	}
	if host, err = t.ActiveHolder(cmd.Context()); err != nil {
		return host, cfg, err
	}
	if cfg, err = cli.LoadNode(t.Config(host)); err == nil && !cfg.Runs() {
		err = cli.Hint(errors.New("the trial is not running"), "start it with xinqiao trial start")
	}
	return host, cfg, err
}

// publishTrialItems signs and publishes the holder's files on its active host.
func publishTrialItems(ctx context.Context, t *trial.Trial, host exchange.Dept) error {
	err := adminKeys(t.AdminKeys(trial.Holder)).signAll(ctx, t.Run, t.Config(host))
	if err == nil {
		_, err = t.Run(ctx, "", "item", "publish", "--config", t.Config(host))
	}
	return err
}

func readTrialItem(cmd *cobra.Command, t *trial.Trial, name string) (item trialItem, err error) {
	var cfg host.Config
	if item.host, cfg, err = runningHolder(cmd, t); err != nil {
		return item, err
	}
	standing, err := snapshot.Rules(cmd, cfg)
	if err != nil {
		return item, err
	}
	book, accesses, err := snapshot.Permits(cfg, "", standing)
	if err != nil {
		return item, err
	}
	var names []string
	for _, entry := range book.Vocabulary.Items {
		if names = append(names, string(entry.Item)); string(entry.Item) == name {
			item.CatalogueItem = entry
		}
	}
	for _, r := range book.Rules {
		if r.Item == item.Item && len(r.Statute) > 0 {
			item.statute = r.Statute[0]
		}
		if n := r.Limits.PerCase; r.Item == item.Item && n > 0 {
			item.perCase = min(n, cmp.Or(item.perCase, n))
		}
	}
	for _, a := range accesses {
		if a.Item != item.Item || a.Requester != trial.Requester || a.Purpose != trial.Purpose {
			continue
		}
		item.bases = append(item.bases, a.Basis)
		at := slices.IndexFunc(item.views, func(v exchange.View) bool {
			return v.Field == a.View.Field && !v.IsTotal()
		})
		if a.View.IsTotal() || at < 0 {
			if slices.Contains(item.views, a.View) {
				continue
			}
			item.views = append(item.views, a.View)
		} else if a.View.Mode > item.views[at].Mode {
			item.views[at] = a.View
		}
	}
	if len(item.views) == 0 {
		return item, cli.Hint(exchange.Errorf("no rule gives %s to the requester; the holder's items are: %s",
			name, cli.Dash(strings.Join(names, ", "))), "add it with xinqiao item add")
	}
	return item, nil
}

// requireShared fails unless the requester finds the item in the published catalogue.
func requireShared(cmd *cobra.Command, t *trial.Trial, item trialItem) error {
	c, err := t.Client()
	if err != nil {
		return err
	}
	published, err := c.In(string(cli.LocaleOf(cmd).Content())).Catalogue(cmd.Context(), "")
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(published, func(c exchange.CatalogueItem) bool { return c.Item == item.Item }) {
		return exchange.Errorf("share the item first: xinqiao trial share%s %s", render.TrialDirFlag(t), item.Item)
	}
	return nil
}

func newTrialShare(t *trial.Trial) *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "share ITEM",
		Short: "Sign and publish an item, and grant it to the requester",
		Long: `Sign the holder's rules as its two administrators, publish the item, and take it through a share
request. Repeat the command after you edit the rule.`,
		Example: "  xinqiao trial share my/item",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			item, err := readTrialItem(cmd, t, args[0])
			if err != nil {
				return err
			}
			ctx := cmd.Context()
			if err := publishTrialItems(ctx, t, item.host); err != nil {
				return err
			}
			if err := t.Grant(ctx, item.host, item.Item, item.views); err != nil {
				return err
			}
			if item.needsDuty() {
				if err := t.PermitDuties(ctx); err != nil {
					return err
				}
			}
			if item.IsMatch() {
				if err := shareTrialMatch(ctx, t, item); err != nil {
					return err
				}
				cli.Notef(cmd, "Signed, published and granted %s. Next, with a file of citizen numbers and names:\n"+
					"  xinqiao trial match%s %s FILE --out hits.csv\n", item.Item, render.TrialDirFlag(t), item.Item)
			} else {
				cli.Notef(cmd, "Signed, published and granted %s. Next, with an identifier from your file:\n"+
					"  xinqiao trial ask%s %s ID\n", item.Item, render.TrialDirFlag(t), item.Item)
			}
			return cli.ShowJSON(cmd, map[string]any{"item": item.Item, "requester": trial.Requester})
		},
	}, cli.OutputFlag)
}
