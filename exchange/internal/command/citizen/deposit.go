package citizen

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/cli"
)

func newDepositCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "deposit", Short: "Keep, list and withdraw materials that people hand in"}
	subject := apiform.SubjectField()
	return cli.Parent(cmd, cli.APICommands([]cli.APICommand{
		{Use: "add", Short: "Keep a material that a person has handed in at a service counter",
			Long: `Keep a material (留存材料) so that other departments can reuse it. The person consents to the keeping
in writing, before two officers. Each reuse needs its own consent.` + apiform.SubjectHelp,
			Example: `  xinqiao deposit add --item deposit/lease --subject-file who --provenance original_seen \
    --until 365d --field address=示例路1号 --field ends_on=2027-12-31 --file scan=lease.pdf \
    --evidence signed.pdf --officer op-1 --officer op-2`,
			Method: http.MethodPost, Path: "/api/v1/deposits", Finish: uploadDepositFiles,
			FinishWithin: 10 * time.Minute, Print: cli.Decoded(printDeposit), Keyed: true,
			Fields: []cli.Field{
				apiform.TextField("item", "catalogue `item`, such as deposit/lease"),
				subject,
				apiform.TextField("provenance",
					"`word`: submitted, or original_seen if an officer has compared the original").Default("submitted"),
				cli.NewField("field", "a value, as `FIELD=VALUE`; repeatable", "fields", apiform.Each(parseFieldValue)),
				cli.NewField("file", "a PDF, OFD, PNG or JPEG file, as `FIELD=PATH`; repeatable", depositFiles,
					apiform.Each(parseFieldValue)),
				cli.NewField("until", "end of the keeping: a `time`, or a duration such as 365d", "keepUntil",
					apiform.Time()),
				apiform.EvidenceField("consent.evidence"),
				apiform.WitnessesField("consent.officers"),
				cli.NewField("guardian-file", "`file` with the identity number of the consenting guardian",
					"consent.guardian", apiform.Subject()),
			}},
		{Use: "list", Short: "List a person's deposits",
			Long: `List what this department keeps, or has kept, for a person. The lookup is audited.` +
				apiform.SubjectHelp,
			Example: "  xinqiao deposit list --subject-file who --officer op-1",
			Method:  http.MethodPost, Path: "/api/v1/deposits/search",
			Once: true, // after a restore, it fails until a person has confirmed the hold
			Fields: []cli.Field{subject,
				apiform.TextField("officer", "roster ID of the officer doing the lookup")},
			Finish: func(_ context.Context, _ *client.Client, form map[string]any) error {
				atWindow(form)
				return nil
			}},
		{Use: "withdraw ID", Short: "Withdraw a deposit and delete its content",
			Example: "  xinqiao deposit withdraw 0123456789abcdef0123456789abcdef",
			Method:  http.MethodDelete, Path: "/api/v1/deposits/{id}"},
	})...)
}

func printDeposit(cmd *cobra.Command, w io.Writer, d exchange.Deposit) {
	seals := d.Seals
	d.Seals = nil
	fields, _ := json.Marshal(d) // it was decoded from JSON
	cli.PrintFields(w, "", fields)
	cli.PrintSeals(cmd, w, seals)
}

// depositFiles is where the form has the paths of files until they are uploaded.
const depositFiles = "files"

func atWindow(form map[string]any) {
	if _, stated := form["channel"]; !stated {
		form["channel"] = "window"
	}
}

func parseFieldValue(text string) (any, error) {
	name, value, ok := strings.Cut(text, "=")
	if !ok {
		return nil, errors.New("want the field's name, =, and its value")
	}
	return exchange.LicenceField{Field: exchange.Field(name), Value: value}, nil
}

// uploadDepositFiles sends the files, and names them among the fields.
func uploadDepositFiles(ctx context.Context, c *client.Client, form map[string]any) error {
	if consent, ok := form["consent"].(map[string]any); ok {
		atWindow(consent)
	}
	files, _ := form[depositFiles].([]any)
	fields, _ := form["fields"].([]any)
	subject, _ := form["subject"].(exchange.Subject)
	item, _ := form["item"].(string)
	delete(form, depositFiles)
	for _, f := range files {
		field, ok := f.(exchange.LicenceField)
		if !ok || subject.ID == "" {
			return errors.New("name files with --file, and their subject with --subject-file")
		}
		value, err := sendFile(ctx, c, subject, exchange.Item(item), field.Value)
		if err != nil {
			return exchange.Errorf("upload %s: %w", field.Value, err)
		}
		fields = append(fields, exchange.LicenceField{Field: field.Field, Value: value})
	}
	form["fields"] = append([]any{}, fields...)
	return nil
}

func sendFile(
	ctx context.Context, c *client.Client, s exchange.Subject, item exchange.Item, path string,
) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return "", err
	}
	return c.SendFile(ctx, s, item, file, info.Size())
}
