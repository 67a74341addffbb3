package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
)

func newCaseCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "case", Short: "Handle an application: one signature, every material",
		Long: "Plan, submit, follow and close cases (办件); see xinqiao manual integrate/cases."}
	cmd.AddCommand(apiCommands(append(caseErrands(), jointCaseErrands()...))...)
	return parentCommand(cmd, newCaseSheet(), newCaseSign())
}

func operatorBlank() blank {
	return newField("operator", "roster ID of the `operator` who handles the case", "operator", aText())
}

func supervisorBlank() blank {
	return newField("supervisor", "roster ID of the approving `supervisor`, if a party is a minor", "supervisor", aText())
}

func caseErrands() []errand {
	const path = "/api/v1/cases"
	material := newField("material", "a material at hand, as `PARTY/NEED` or PARTY/NEED=REASON; repeatable", "materials", each(parseMaterial))
	value := newField("value", "a form value, as `PARTY/FIELD=VALUE`; repeatable", "form", each(parseFormValue))
	return []errand{
		{use: "plan", short: "Plan a case and get a consent sheet for each person",
			long: `Store a draft for 24 hours. The file of --form lists the parties, so that no identity number is on the
command line:

  {"parties": [{"role": "applicant", "name": "…", "subject": {"kind": "person", "id": "…"}}]}`,
			example: "  xinqiao case plan --form parties.json --matter 000725001000 --case ZJ-2026-0001",
			method:  http.MethodPost, path: path + "/plan", print: printed(printCase),
			form: []blank{
				newField("matter", "`code` of the matter", "matter", aText()),
				newField("case", "this department's case `number`", "case", aText()),
				material,
				newField("deposit", "where a material was handed in before, as `PARTY/NEED=DEPARTMENT`; repeatable", "deposits", each(parseDeposited)),
				newField("without", "optional `step` to leave out; repeatable", "without", texts()),
			}},
		{use: "submit", short: "Submit a planned case with its signed sheets",
			long: `Register the consents and request every material. The flags describe sheets that were signed on paper.
For a guardian, an agent or a digital signature, give the sheets in the file of --form instead.`,
			example: `  xinqiao case submit --plan ID --operator op-1 --sheet applicant=CHECKSUM:1,2,3 \
    --evidence signed.pdf --officer op-1 --officer op-2`,
			method: http.MethodPost, path: path, print: printed(printCase), finish: witnessSheets,
			form: []blank{
				newField("plan", "`id` of the plan", "plan", aText()), operatorBlank(), supervisorBlank(),
				newField("sheet", "a signed sheet and its ticked lines, as `PARTY=CHECKSUM:LINE,LINE`; repeatable", "sheets", each(parseSheet)),
				evidenceField("evidence"),
				witnessesField("officers"),
				material, value, signatureBlank(),
			}},
		{use: "show ID", short: "Show a case with its materials, form and steps",
			example: "  xinqiao case show ID -o json",
			method:  http.MethodGet, path: path + "/{id}", print: printed(printCase)},
		{use: "list", short: "List open cases and new referrals", example: "  xinqiao case list",
			method: http.MethodGet, path: path, print: printed(printCases),
			form: []blank{cursorField()}},
		{use: "update ID", short: "Add materials or form values to a case, or retry a need",
			example: "  xinqiao case update ID --material applicant/lease --retry spouse/income",
			method:  http.MethodPost, path: path + "/{id}/updates", print: printed(printCase),
			form: []blank{material, value,
				newField("retry", "a need to request again, as `PARTY/NEED`; repeatable", "retry", each(parseRef)),
				operatorBlank(), supervisorBlank(), signatureBlank()}},
		{use: "withdraw ID", short: "Withdraw one line of a consent sheet",
			example: "  xinqiao case withdraw ID --party spouse --line 3 --officer op-1",
			method:  http.MethodPost, path: path + "/{id}/withdrawal", print: printed(printCase),
			form: []blank{
				newField("party", "`party` whose sheet it is", "party", aText()),
				newField("line", "`number` of the line", "line", aNumber()),
				newField("officer", "roster ID of the `operator` who serves the person", "officer", aText()),
			}},
		{use: "close ID", short: "Close a case and withdraw its legal bases",
			example: "  xinqiao case close ID --operator op-1",
			method:  http.MethodPost, path: path + "/{id}/closing", print: printed(printCase), form: []blank{operatorBlank()}},
	}
}

func jointCaseErrands() []errand {
	return []errand{
		{use: "report ID", short: "Report on this department's step in a joint case",
			example: "  xinqiao case report ID --step registration --state decided --result approved --operator op-1",
			method:  http.MethodPost, path: "/api/v1/cases/{id}/progress", print: printed(printCase),
			form: []blank{
				newField("step", "`id` of the step", "step", aText()),
				newField("state", "`state`: accepted, supplement_needed, decided or overdue", "state", aText()),
				newField("result", "`result` of a decision: approved or rejected", "result", aText()),
				newField("reason", "`text` for the applicant", "reason", aText()),
				operatorBlank(), supervisorBlank(), signatureBlank(),
			}},
		{use: "track", short: "Show one party the progress of their case",
			example: "  xinqiao case track --case ZJ-2026-0001 --subject-file who",
			method:  http.MethodPost, path: "/api/v1/cases/search", print: printed(printProgress),
			form: []blank{
				newField("case", "this department's case `number`", "case", aText()),
				subjectField(),
			}},
	}
}

func newCaseSheet() *cobra.Command {
	return newCommand(&cobra.Command{Use: "sheet ID PARTY", Short: "Write a person's consent sheet as an HTML page to print",
		Example: "  xinqiao case sheet ID applicant > sheet.html", Args: cobra.ExactArgs(2),
		RunE: withLoaded(apiClient, func(cmd *cobra.Command, c *client.Client, args []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), answerWithin)
			defer cancel()
			page, err := c.PrintableSheet(ctx, args[0], args[1])
			if err != nil {
				return err
			}
			if forScript(cmd) {
				return printJSON(cmd.OutOrStdout(), map[string]string{"html": string(page)})
			}
			return writeRaw(cmd, page)
		})}, apiFlags)
}

// each reads every use of a repeatable flag.
func each[T any](parse func(string) (T, error)) reading {
	return func(_ *cobra.Command, values []string) (any, error) {
		list := make([]T, len(values))
		for i, text := range values {
			var err error
			if list[i], err = parse(text); err != nil {
				return nil, err
			}
		}
		return list, nil
	}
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
			return sheet, fmt.Errorf("%q is not the number of a line", word)
		}
		sheet.Agreed = append(sheet.Agreed, n)
	}
	return sheet, nil
}

// witnessSheets gives the evidence and the officers to each sheet that a flag describes.
func witnessSheets(_ context.Context, _ *client.Client, form map[string]any) error {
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
