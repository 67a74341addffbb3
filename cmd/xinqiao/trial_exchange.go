package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/trial"
	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/normalize"
)

// trialItem is an item of the trial's holder, with the most revealing view of each field that the requester may see.
type trialItem struct {
	exchange.CatalogueItem
	views []exchange.View
}

func readTrialItem(cmd *cobra.Command, t *trial.Trial, name string) (item trialItem, err error) {
	if err := t.Check(); err != nil {
		return item, trialError(err)
	}
	cfg, err := loadNode(t.Config(trial.Holder))
	if err != nil {
		return item, err
	} else if !cfg.Runs() {
		return item, &hintError{errors.New("the trial is not running"), "start it with xinqiao trial start"}
	}
	standing, err := rulesSnapshot(cmd, cfg)
	if err != nil {
		return item, err
	}
	book, accesses, err := permits(cfg, "", standing)
	if err != nil {
		return item, err
	}
	var names []string
	for _, entry := range book.Words.Items {
		if names = append(names, string(entry.Item)); string(entry.Item) == name {
			item.CatalogueItem = entry
		}
	}
	for _, a := range accesses {
		if a.Item != item.Item || a.Requester != trial.Requester {
			continue
		}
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
		return item, &hintError{fmt.Errorf("no rule gives %s to the requester; the holder's items are: %s",
			name, dash(strings.Join(names, ", "))), "add it with xinqiao item add"}
	}
	return item, nil
}

func newTrialShare(t *trial.Trial) *cobra.Command {
	return newCommand(&cobra.Command{
		Use:   "share ITEM",
		Short: "Sign and publish an item, and grant it to the requester",
		Long: `Sign the holder's rules as its two administrators, publish the item, and take it through a share
request. Repeat the command after you edit the rule.`,
		Example: "  xinqiao trial share my/item",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			item, err := readTrialItem(cmd, t, args[0])
			if err != nil {
				return err
			}
			ctx, config := cmd.Context(), t.Config(trial.Holder)
			if err := adminKeys(t.AdminKeys(trial.Holder)).signAll(ctx, config); err != nil {
				return err
			}
			if _, err := t.Run(ctx, "", "item", "publish", "--config", config); err != nil {
				return err
			}
			if err := t.Grant(ctx, item.Item, item.views); err != nil {
				return err
			}
			notef(cmd, "Signed, published and granted %s. Next, with an identifier from your file:\n"+
				"  xinqiao trial ask%s %s ID\n", item.Item, dirFlag(t), item.Item)
			return done(cmd, map[string]any{"item": item.Item, "requester": trial.Requester})
		},
	}, offerOutput)
}

func newTrialAsk(t *trial.Trial) *cobra.Command {
	var params []string
	cmd := newCommand(&cobra.Command{
		Use:   "ask ITEM ID",
		Short: "Request one subject's record, and export the evidence",
		Long: `As the requester, register the subject's consent, request every field that the rule permits, and
export the evidence. ID is a citizen number or a credit code. Use - to read it from standard input
and keep it out of the shell history.`,
		Example: "  xinqiao trial ask my/item 990102198808080037",
		Args:    cobra.ExactArgs(2),
		RunE:    func(cmd *cobra.Command, args []string) error { return askTrial(cmd, t, args[0], args[1], params) },
	}, offerOutput)
	cmd.Flags().StringArrayVar(&params, "param", nil,
		"parameter of every request, as year=2025 or months=2024-01/2025-12; repeatable")
	return cmd
}

func askTrial(cmd *cobra.Command, t *trial.Trial, name, id string, paramFlags []string) error {
	item, err := readTrialItem(cmd, t, name)
	if err != nil {
		return err
	}
	params, err := parseParams(paramFlags)
	if err != nil {
		return usageError(cmd, err)
	}
	if err := item.CheckParams(params); err != nil {
		return exitError{exitUsage, &hintError{errors.New(err.Msg),
			"give each parameter with --param, as in year=2025 or months=2024-01/2025-12"}}
	}
	if id == "-" {
		text, err := readText(cmd, id, 1<<10)
		if err != nil {
			return err
		}
		id = string(text)
	}
	population, err := t.Population()
	if err != nil {
		return err
	}
	subject := normalize.Subject(exchange.Subject{Kind: item.About[0], ID: id}, population)
	if err := subject.Check(population); err != nil && !slices.Contains(item.IssuedCodes, subject.ID) {
		return exitError{exitUsage, &hintError{errors.New(err.Msg), populationHint}}
	}
	// A comparison needs a value to compare with.
	views := slices.DeleteFunc(item.views, func(v exchange.View) bool {
		return v.Mode == exchange.Compare || v.Predicate != "" && !v.IsTotal()
	})
	line, err := t.Ask(cmd.Context(), item.Item, views, params, subject)
	if err != nil {
		_, _ = cmd.OutOrStdout().Write(line) // the reasons for a denial
		return err
	}
	var result struct{ Answer api.Answer }
	if err := json.Unmarshal(line, &result); err != nil {
		return err
	}
	if err := show(cmd, result.Answer,
		func(w io.Writer) { printTrialAnswer(cmd, w, item, result.Answer) }); err != nil {
		return err
	}
	evidence, err := t.Export(cmd.Context(), line)
	if err == nil {
		notef(cmd, "Verify the evidence offline:\n  xqverify %s --trust %s\n",
			visible(evidence), visible(t.Path(nodeTrust)))
	}
	return err
}

const populationHint = "to switch between real and synthetic identity numbers, run xinqiao trial start with " +
	"--synthetic or --synthetic=false"

func printTrialAnswer(cmd *cobra.Command, w io.Writer, item trialItem, a api.Answer) {
	printf(cmd, w, "%s, ledger entry %d\n", a.Outcome, a.Receipt.Index)
	printReleased(w, item, "", a.Fields)
	for i, row := range a.Rows {
		printReleased(w, item, strconv.Itoa(i+1)+" ", row.Fields)
	}
}

// printReleased prints one line per field. A row's lines begin with its number.
func printReleased(w io.Writer, item trialItem, prefix string, fields []api.Released) {
	for _, released := range fields {
		value := "-"
		if released.Value != nil {
			value = *released.Value
		} else if released.Holds != nil {
			value = strconv.FormatBool(*released.Holds)
		}
		for _, f := range item.Fields {
			if f.Name == released.Field.Field {
				printRow(w, prefix+visible(cmp.Or(released.Predicate, string(f.Name))),
					visible(f.Title), visible(value))
			}
		}
	}
}
