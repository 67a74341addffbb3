package citizen

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/cli"
)

func newCaseCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "case", Short: "Handle an application: one signature, every material",
		Long: "Plan, submit, follow and close cases (办件); see xinqiao manual integrate/cases."}
	cmd.AddCommand(cli.APICommands(append(caseOperations(), jointCaseOperations()...))...)
	return cli.Parent(cmd, newCaseSheet(), newCaseSign())
}

func operatorField() cli.Field {
	return apiform.TextField("operator", "roster ID of the `operator` who handles the case")
}

func supervisorField() cli.Field {
	return apiform.TextField("supervisor", "roster ID of the approving `supervisor`, if a party is a minor")
}

func caseOperations() []cli.APICommand {
	const path = "/api/v1/cases"
	material := cli.NewField("material", "a material at hand, as `PARTY/NEED` or PARTY/NEED=REASON; repeatable",
		"materials", apiform.Each(parseMaterial))
	value := cli.NewField("value", "a form value, as `PARTY/FIELD=VALUE`; repeatable", "form",
		apiform.Each(parseFormValue))
	return []cli.APICommand{
		{Use: "plan", Short: "Plan a case and get a consent sheet for each person",
			Long: `Store a draft for 24 hours. The file of --form lists the parties, so that no identity number is on the
command line:

  {"parties": [{"role": "applicant", "name": "…", "subject": {"kind": "person", "id": "…"}}]}

With --extends, the sheets are for an open case and its parties. case submit then extends that case.`,
			Example: `  xinqiao case plan --form parties.json --matter 000725001000 --case ZJ-2026-0001
  xinqiao case plan --extends ID`,
			Method: http.MethodPost, Path: path + "/plan", Print: cli.Decoded(printCase),
			Fields: []cli.Field{
				apiform.TextField("matter", "`code` of the matter"),
				apiform.TextField("case", "this department's case `number`"),
				apiform.TextField("extends", "`id` of an open case to extend"),
				material,
				cli.NewField("deposit", "where a material was handed in before, as `PARTY/NEED=DEPARTMENT`; repeatable",
					"deposits", apiform.Each(parseDeposited)),
				cli.NewField("without", "optional `step` to leave out; repeatable", "without", apiform.Texts()),
			}},
		{Use: "submit", Short: "Submit a planned case with its signed sheets",
			Long: `Register the consents and request every material. The flags describe sheets that were signed on paper.
For a guardian, an agent or a digital signature, give the sheets in the file of --form instead.

A guardian or legal representative without evidence is checked in the registers, and that is recorded.
A party who has died has no sheet: give --deceased, --relative, --kinship, --interest and both proofs.`,
			Example: `  xinqiao case submit --plan ID --operator op-1 --sheet applicant=CHECKSUM:1,2,3 \
    --evidence signed.pdf --officer op-1 --officer op-2`,
			Method: http.MethodPost, Path: path, Print: cli.Decoded(printCase), Finish: witnessSheets,
			Fields: []cli.Field{
				apiform.TextField("plan", "`id` of the plan"), operatorField(), supervisorField(),
				cli.NewField("sheet", "a signed sheet and its ticked lines, as `PARTY=CHECKSUM:LINE,LINE`; repeatable",
					"sheets", apiform.Each(parseSheet)),
				apiform.EvidenceField("evidence"),
				apiform.WitnessesField("officers"),
				material, value, signatureField(), confirmNameField(), numberField(),
				cli.NewField("deceased", "`party` who has died", "heir.deceased", apiform.Text()),
				cli.NewField("relative", "`party` who applies as their near relative", "heir.relative", apiform.Text()),
				cli.NewField("kinship", "`relation` to the deceased: spouse, parent, child, …", "heir.kinship",
					apiform.Text()),
				cli.NewField("interest", "`code` of the lawful interest, defined by this department", "heir.interest",
					apiform.Text()),
				cli.NewField("death-evidence", "`file` with the proof of death or the signed application; repeatable",
					"heir.evidence", apiform.Hashes()),
				cli.NewField("kinship-evidence", "`file` that proves kinship; repeatable", "heir.kinshipEvidence",
					apiform.Hashes()),
			}},
		{Use: "show ID", Short: "Show a case with its materials, form and steps",
			Example: "  xinqiao case show ID -o json",
			Method:  http.MethodGet, Path: path + "/{id}", Print: cli.Decoded(printCase)},
		{Use: "list", Short: "List open cases and new referrals", Example: "  xinqiao case list",
			Method: http.MethodGet, Path: path, Print: cli.Decoded(printCases),
			Fields: []cli.Field{apiform.CursorField()}},
		{Use: "update ID", Short: "Add materials or form values to a case, retry a need, or take the case over",
			Example: `  xinqiao case update ID --material applicant/lease --retry spouse/income
  xinqiao case update ID --confirm-name applicant=not-compared:op-1,op-2 --number-file applicant=number.txt
  xinqiao case update ID --operator op-2`,
			Method: http.MethodPost, Path: path + "/{id}/updates", Print: cli.Decoded(printCase), Finish: addNumbers,
			Fields: []cli.Field{material, value,
				cli.NewField("retry", "a need to request again, as `PARTY/NEED`; repeatable", "retry",
					apiform.Each(parseRef)),
				confirmNameField(), numberField(), operatorField(), supervisorField(), signatureField()}},
		{Use: "withdraw ID", Short: "Withdraw one line of a consent sheet",
			Example: "  xinqiao case withdraw ID --party spouse --line 3 --officer op-1",
			Method:  http.MethodPost, Path: path + "/{id}/withdrawal", Print: cli.Decoded(printCase),
			Fields: []cli.Field{
				apiform.TextField("party", "`party` whose sheet it is"),
				cli.NewField("line", "`number` of the line", "line", apiform.Number()),
				apiform.TextField("officer", "roster ID of the `operator` who serves the person"),
			}},
		{Use: "close ID", Short: "Close a case and withdraw its legal bases",
			Example: "  xinqiao case close ID --operator op-1 --result approved",
			Method:  http.MethodPost, Path: path + "/{id}/closing", Print: cli.Decoded(printCase),
			Fields: []cli.Field{operatorField(),
				apiform.TextField("result", "`result` of the case: approved, rejected or withdrawn"),
				apiform.TextField("reason", "`text` for the applicant"),
			}},
	}
}

func jointCaseOperations() []cli.APICommand {
	return []cli.APICommand{
		{Use: "report ID", Short: "Report on this department's step in a joint case",
			Example: "  xinqiao case report ID --step registration --state decided --result approved --operator op-1",
			Method:  http.MethodPost, Path: "/api/v1/cases/{id}/progress", Print: cli.Decoded(printCase),
			Fields: []cli.Field{
				apiform.TextField("step", "`id` of the step"),
				apiform.TextField("state", "`state`: accepted, supplement_needed, decided or overdue"),
				apiform.TextField("result", "`result` of a decision: approved or rejected"),
				apiform.TextField("reason", "`text` for the applicant"),
				operatorField(), supervisorField(), signatureField(),
			}},
		{Use: "track", Short: "Show one party the progress of their case",
			Example: "  xinqiao case track --case ZJ-2026-0001 --subject-file who",
			Method:  http.MethodPost, Path: "/api/v1/cases/search", Print: cli.Decoded(printProgress),
			Fields: []cli.Field{
				apiform.TextField("case", "this department's case `number`"),
				apiform.SubjectField(),
			}},
	}
}

func newCaseSheet() *cobra.Command {
	return cli.New(&cobra.Command{Use: "sheet ID PARTY",
		Short:   "Write a person's consent sheet as an HTML page to print",
		Example: "  xinqiao case sheet ID applicant > sheet.html", Args: cli.ExactArgs(2),
		RunE: cli.With(cli.Client, func(cmd *cobra.Command, c *client.Client, args []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), cli.ResponseTimeout)
			defer cancel()
			page, err := c.PrintableSheet(ctx, args[0], args[1])
			if err != nil {
				return err
			}
			if cli.WantsJSON(cmd) {
				return cli.PrintJSON(cmd.OutOrStdout(), map[string]string{"html": string(page)})
			}
			return cli.WriteRaw(cmd, page)
		})}, cli.APIFlags)
}

func parseRef(text string) (cases.Ref, error) {
	party, need, ok := strings.Cut(text, "/")
	if !ok {
		return cases.Ref{}, errors.New("want a party, a slash and a name, such as applicant/lease")
	}
	return cases.Ref{Party: party, Need: need}, nil
}

func parseAssignment(text string) (ref cases.Ref, value string, err error) {
	name, value, _ := strings.Cut(text, "=")
	ref, err = parseRef(name)
	return ref, value, err
}

func parseMaterial(text string) (cases.Material, error) {
	ref, reason, err := parseAssignment(text)
	return cases.Material{Ref: ref, Reason: reason}, err
}

func parseDeposited(text string) (cases.Deposited, error) {
	ref, holder, err := parseAssignment(text)
	return cases.Deposited{Ref: ref, Holder: exchange.Dept(holder)}, err
}

func parseFormValue(text string) (cases.FormValue, error) {
	ref, value, err := parseAssignment(text)
	return cases.FormValue{Party: ref.Party, Field: ref.Need, Value: value}, err
}

func parseSheet(text string) (api.SignedSheet, error) {
	party, rest, named := strings.Cut(text, "=")
	root, numbers, listed := strings.Cut(rest, ":")
	if !named || !listed {
		return api.SignedSheet{}, errors.New("want PARTY=CHECKSUM:LINE,LINE; end with the colon if no line is ticked")
	}
	sheet := api.SignedSheet{Party: party, Root: root, Agreed: []int{}, Channel: "window"}
	for word := range strings.FieldsFuncSeq(numbers, func(r rune) bool { return r == ',' || r == '，' || r == ' ' }) {
		n, err := strconv.Atoi(word)
		if err != nil {
			return sheet, exchange.Errorf("%q is not the number of a line", word)
		}
		sheet.Agreed = append(sheet.Agreed, n)
	}
	return sheet, nil
}

// witnessSheets gives the evidence and the officers to each sheet that a flag describes, and the officers to an heir.
func witnessSheets(ctx context.Context, c *client.Client, form map[string]any) error {
	if err := addNumbers(ctx, c, form); err != nil {
		return err
	}
	if heir, given := form["heir"].(map[string]any); given {
		heir["officers"] = form["officers"]
		others, _ := form["heirs"].([]any)
		form["heirs"] = append(others, heir)
		delete(form, "heir")
		defer delete(form, "officers")
	}
	sheets, fromFlags := form["sheets"].([]api.SignedSheet)
	if !fromFlags {
		return nil
	}
	list := make([]map[string]any, len(sheets))
	for i, s := range sheets {
		list[i] = map[string]any{"party": s.Party, "root": s.Root, "agreed": s.Agreed, "channel": s.Channel}
		for _, name := range []string{"evidence", "officers"} {
			if value, given := form[name]; given {
				list[i][name] = value
			}
		}
	}
	delete(form, "evidence")
	delete(form, "officers")
	form["sheets"] = list
	return nil
}
