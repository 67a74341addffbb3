package provide

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/service"
)

// sourceTrial holds the flags with which source check shows the mapping of one response.
type sourceTrial struct {
	item, subjectFile, responseFile string
	params                          []string
	showValues                      bool
}

func (f *sourceTrial) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.item, "item", "", "show how a service's response is mapped to this item")
	flags.StringVar(&f.subjectFile, cli.SubjectFlag, "",
		"`file` with the identifier to look up and, on a second line, the name; - for standard input")
	flags.StringVar(&f.responseFile, "response", "", "map the response body saved in this `file`, and send nothing")
	flags.StringArrayVar(&f.params, "param", nil, "parameter of the lookup, as NAME=VALUE; repeatable")
	flags.BoolVar(&f.showValues, "show-values", false, "print the values instead of their form")
}

func (f *sourceTrial) requested() bool {
	return f.item+f.subjectFile+f.responseFile != "" || len(f.params) > 0 || f.showValues
}

func (f *sourceTrial) request(cmd *cobra.Command) (r service.TrialRequest, err error) {
	if f.item == "" || f.subjectFile+f.responseFile == "" {
		return r, cli.Usagef(cmd, "a trial needs --item, and --subject-file or --response")
	}
	r = service.TrialRequest{Item: exchange.Item(f.item), ShowValues: f.showValues}
	if r.Params, err = apiform.ParseParams(f.params); err != nil {
		return r, cli.UsageError(cmd, err)
	}
	if f.subjectFile != "" {
		text, err := fileio.ReadText(cmd, f.subjectFile, 4<<10)
		if err != nil {
			return r, err
		}
		id, name, _ := strings.Cut(strings.TrimSpace(string(text)), "\n")
		r.ID, r.Name = strings.TrimSpace(id), strings.TrimSpace(name)
	}
	if f.responseFile != "" {
		r.Response, err = fileio.ReadInput(cmd, f.responseFile, 4<<20)
	}
	return r, err
}

func (f *sourceTrial) run(cmd *cobra.Command, cfg host.Config) error {
	request, err := f.request(cmd)
	if err != nil {
		return err
	}
	published, drafts, err := governance.ReadCatalogue(cfg.Catalogue, cfg.Department)
	if err != nil {
		return err
	}
	office := source.Office{Items: append(published, drafts...), Clock: time.Now, Population: cfg.Population}
	trial, err := department.Try(cmd.Context(), cfg.Sources, office, request)
	if err != nil {
		return err
	}
	if err := cli.Show(cmd, trial, func(w io.Writer) { printSourceTrial(cmd, w, trial) }); err != nil {
		return err
	}
	if trial.Outcome == service.TrialFailed {
		return cli.Hint(errors.New("the trial failed"), "see xinqiao manual integrate/services")
	}
	return nil
}

func printSourceTrial(cmd *cobra.Command, w io.Writer, t service.Trial) {
	l := cli.LocaleOf(cmd)
	cell := func(text string) string {
		if runes := []rune(text); len(runes) > 60 {
			text = string(runes[:60]) + "…"
		}
		return cli.Dash(cli.Visible(text))
	}
	cli.Printf(cmd, w, "%s: %s (pages %d, rows %d)\n", t.Item, t.Outcome, t.Pages, len(t.Rows))
	if !t.AsOf.IsZero() {
		fmt.Fprintf(w, l.Text("  %s: %s\n"), "as_of", t.AsOf.Format(time.RFC3339))
	}
	if t.Error != "" {
		fmt.Fprintf(w, l.Text("  %s: %s\n"), l.Text("error"), cli.Visible(l.Text(t.Error)))
	}
	if t.Warning != "" {
		fmt.Fprintf(w, l.Text("  %s: %s\n"), l.Text("warning"), l.Text(t.Warning))
	}
	if len(t.Conditions) > 0 {
		cli.NextHeader(cmd, w, "CONDITION\tPATH\tEXPECTED\tRECEIVED")
	}
	for _, c := range t.Conditions {
		cli.Row(w, c.Key, cli.Dash(c.Path), cell(c.Want), cell(c.Got))
	}
	for _, row := range t.Rows {
		cli.NextHeader(cmd, w, "FIELD\tPATH\tRAW\tCONVERTED")
		for _, f := range row {
			raw, value := cell(f.Raw), cell(f.Value)
			if f.Absent {
				raw = "(absent)"
			}
			if bad, ok := f.Err.(*normalize.Error); ok {
				value = l.Text("error") + ": " + cli.Visible(l.Field(bad.Cause, bad.CauseKey)+": "+l.Text(bad.Remedy))
			} else if f.Err != nil {
				value = l.Text("error") + ": " + cli.Visible(l.Translate(f.Err))
			}
			cli.Row(w, f.Field, f.Path, raw, value)
		}
	}
	render.SourceProfile(l, w, t.Profile)
	if t.Masked && t.Pages > 0 {
		cli.Printf(cmd, w,
			"\nValues are masked: 9 is a digit, x a letter, * a non-ASCII character. See --show-values.\n")
	}
}
