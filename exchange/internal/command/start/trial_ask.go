package start

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/askbatch"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/command/internal/trial"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/lang"
)

func newTrialAsk(t *trial.Trial) *cobra.Command {
	var params []string
	var showCalls bool
	var certificate string
	cmd := cli.New(&cobra.Command{
		Use:   "ask ITEM ID",
		Short: "Request one subject's record, and export the evidence",
		Long: `As the requester, register the subject's consent, request every field that the rule permits, and
export the evidence. ID is a citizen number or a credit code. Use - to read it from standard input
and keep it out of the shell history.

If the rule accepts a statutory duty but no consent, the command registers the duty instead. If the
request is denied, it prints the reasons and remedies, and the exit code is 4.

With --certificate, it also downloads the response certificate: a web page with the holder's signed
response, whose values xqverify checks and prints.

With --show-calls, the command sends nothing. It prints a shell script that makes the same API
calls with curl. The script contains ID, but not the API token, and works for 30 days.`,
		Example: `  xinqiao trial ask my/item 990102198808080037
  xinqiao trial ask my/item 990102198808080037 --certificate response.html
  xinqiao trial ask my/item 990102198808080037 --show-calls > calls.sh`,
		Args: cli.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("certificate") && (certificate == "" || certificate == "-") {
				return cli.Usagef(cmd, "--certificate needs a file name, because the response goes to standard output")
			}
			item, err := readTrialItem(cmd, t, args[0])
			if err != nil {
				return err
			}
			q, err := trialQuery(cmd, t, item, args[1], params)
			if err != nil {
				return err
			}
			if !showCalls {
				return askTrial(cmd, t, item, q, certificate)
			}
			script, err := t.Script(q, certificate)
			if err != nil {
				return err
			}
			return cli.WriteRaw(cmd, []byte(script))
		},
	}, cli.OutputFlag)
	cmd.Flags().StringArrayVar(&params, "param", nil,
		"parameter of every request, as year=2025 or months=2024-01/2025-12; repeatable")
	cmd.Flags().BoolVar(&showCalls, "show-calls", false, "send nothing; print a shell script of the curl calls")
	cmd.Flags().StringVar(&certificate, "certificate", "", "also write the response certificate to this HTML `file`")
	return cmd
}

// trialQuery checks the command's arguments, and selects the fields and the legal basis.
func trialQuery(cmd *cobra.Command, t *trial.Trial, item trialItem, id string, paramFlags []string) (q trial.Query,
	err error) {
	if item.IsMatch() {
		return q, exchange.Errorf("the item takes a whole roll: xinqiao trial match%s %s FILE",
			render.TrialDirFlag(t), item.Item)
	}
	params, err := apiform.ParseParams(paramFlags)
	if err != nil {
		return q, cli.UsageError(cmd, err)
	}
	if err := item.CheckParams(params); err != nil {
		return q, cli.Exit(cli.ExitUsage, cli.Hint(errors.New(err.Msg),
			"give each parameter with --param, as in year=2025 or months=2024-01/2025-12"))
	}
	if id == "-" {
		text, err := fileio.ReadText(cmd, id, 1<<10)
		if err != nil {
			return q, err
		}
		id = string(text)
	}
	population, err := t.Population()
	if err != nil {
		return q, err
	}
	subject := normalize.Subject(exchange.Subject{Kind: item.About[0], ID: id}, population)
	if err := subject.Check(population); err != nil && !slices.Contains(item.IssuedCodes, subject.ID) {
		return q, cli.Exit(cli.ExitUsage, cli.Hint(errors.New(err.Msg), render.PopulationHint))
	}
	// A comparison needs a value to compare with.
	views := slices.DeleteFunc(item.views, func(v exchange.View) bool {
		return v.Mode == exchange.Compare || v.Predicate != "" && !v.IsTotal()
	})
	position := func(v exchange.View) int {
		return slices.IndexFunc(item.Fields, func(f exchange.CatalogueField) bool { return f.Name == v.Field })
	}
	slices.SortStableFunc(views, func(a, b exchange.View) int { return position(a) - position(b) }) // as in the file
	q = trial.Query{Item: item.Item, Views: views, Params: params, Subject: subject, Language: reasonLanguage(cmd)}
	if !item.needsDuty() {
		return q, nil
	}
	if !strings.Contains(item.statute, " ") {
		return q, cli.Hint(exchange.Errorf("the rule's statute %q names no article", item.statute),
			"in the rule, write the act, a space and the article; then repeat xinqiao trial share")
	}
	q.Statute = item.statute
	return q, nil
}

// reasonLanguage is the language of the command's own messages. JSON keeps the API's default.
func reasonLanguage(cmd *cobra.Command) lang.Language {
	locale := cli.LocaleOf(cmd)
	if locale.String() == "" && !cli.WantsJSON(cmd) {
		return lang.EN
	}
	return locale.Content()
}

func askTrial(cmd *cobra.Command, t *trial.Trial, item trialItem, q trial.Query, certificate string) error {
	ctx, cancel := context.WithTimeout(cmd.Context(), cli.RetryTimeout)
	defer cancel()
	request, err := t.Authorise(ctx, q)
	if err != nil {
		return err
	}
	line, err := t.Ask(cmd.Context(), request, q.Language)
	if err != nil {
		return explainTrialFailure(cmd, line, err, certificate != "")
	}
	var result struct{ Answer api.Answer }
	if err := json.Unmarshal(line, &result); err != nil {
		return err
	}
	if err := cli.Show(cmd, result.Answer,
		func(w io.Writer) { printTrialAnswer(cmd, w, item, result.Answer) }); err != nil {
		return err
	}
	evidence, err := t.Export(cmd.Context(), line)
	if err != nil {
		return err
	}
	word := func(path string) string { return cli.Visible(trial.ShellWord(path)) }
	trust := word(t.Path(pki.TrustFile))
	cli.Notef(cmd, "Verify the evidence offline:\n  xqverify %s --trust %s\n", word(evidence), trust)
	if certificate == "" {
		return nil
	}
	if err := t.Certify(cmd.Context(), result.Answer.ID, q.Language, certificate); err != nil {
		return err
	}
	cli.Notef(cmd, "Verify the certificate offline, and print its values:\n  xqverify %s --trust %s\n",
		word(certificate), trust)
	return nil
}

// explainTrialFailure reports a request that was denied or failed. line and failure are the results of xinqiao ask.
func explainTrialFailure(cmd *cobra.Command, line []byte, failure error, wantsCertificate bool) error {
	var result askbatch.Result
	if json.Unmarshal(line, &result) != nil { // it sent no request
		return failure
	}
	if cli.WantsJSON(cmd) {
		if err := cli.WriteRaw(cmd, line); err != nil {
			return err
		}
	}
	if result.Error != "" {
		return errors.New(result.Error)
	}
	var denial api.Problem
	if err := json.Unmarshal(result.Answer, &denial); err != nil {
		return err
	}
	if !cli.WantsJSON(cmd) {
		printTrialDenial(cmd, cmd.OutOrStdout(), denial)
	}
	if wantsCertificate {
		cli.Notef(cmd, "No certificate was written, because a denial releases no material.\n")
	}
	return cli.Exit(cli.ExitDenied, errors.New("the request was denied"))
}

func printTrialDenial(cmd *cobra.Command, w io.Writer, denial api.Problem) {
	if denial.Receipt != nil {
		cli.Printf(cmd, w, "%s, ledger entry %d\n", denial.Outcome, denial.Receipt.Index)
	}
	for _, r := range denial.Reasons {
		code := strings.TrimSpace(string(r.Code) + " " + r.Detail)
		cli.Printf(cmd, w, "%s: %s\n  Remedy: %s\n", cli.Visible(code), cli.Visible(r.Text), cli.Visible(r.Remedy))
	}
}

func printTrialAnswer(cmd *cobra.Command, w io.Writer, item trialItem, a api.Answer) {
	cli.Printf(cmd, w, "%s, ledger entry %d\n", a.Outcome, a.Receipt.Index)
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
			if f.Name == released.View.Field {
				cli.Row(w, prefix+cli.Visible(cmp.Or(released.Predicate, string(f.Name))),
					cli.Visible(f.Label()), cli.Visible(value))
			}
		}
	}
}
