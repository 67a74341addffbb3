package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

func newDepositCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "deposit", Short: "Keep, list and withdraw materials that people hand in"}
	subject := subjectField()
	return parentCommand(cmd, apiCommands([]errand{
		{use: "add", short: "Keep a material that a person has handed in at a service counter",
			long: `Keep a material (留存材料) so that other departments can reuse it. The person consents to the keeping
in writing, before two officers. Each reuse needs its own consent.` + sealedSubject,
			example: `  xinqiao deposit add --item deposit/lease --subject-file who --provenance original_seen \
    --until 365d --field address=示例路1号 --field ends_on=2027-12-31 --file scan=lease.pdf \
    --evidence signed.pdf --officer op-1 --officer op-2`,
			method: http.MethodPost, path: "/api/v1/deposits", finish: uploadDepositFiles,
			finishWithin: 10 * time.Minute,
			form: []blank{
				newField("item", "catalogue `item`, such as deposit/lease", "item", aText()),
				subject,
				newField("provenance", "`word`: submitted, or original_seen if an officer has compared the original", "provenance", aText()).withDefault("submitted"),
				newField("field", "a value, as `FIELD=VALUE`; repeatable", "fields", each(parseFieldValue)),
				newField("file", "a PDF, OFD, PNG or JPEG file, as `FIELD=PATH`; repeatable", depositFiles, each(parseFieldValue)),
				newField("until", "end of the keeping: a `time`, or a duration such as 365d", "keepUntil", aTime()),
				evidenceField("consent.evidence"),
				witnessesField("consent.officers"),
				newField("guardian-file", "`file` with the identity number of the consenting guardian", "consent.guardian", aSubject()),
			}},
		{use: "list", short: "List a person's deposits",
			long: `List what this department keeps, or has kept, for a person. The lookup is audited.` +
				sealedSubject,
			example: "  xinqiao deposit list --subject-file who --officer op-1",
			method:  http.MethodPost, path: "/api/v1/deposits/search",
			form: []blank{subject, newField("officer", "roster ID of the officer doing the lookup", "officer", aText())},
			finish: func(_ context.Context, _ *client.Client, form map[string]any) error {
				atWindow(form)
				return nil
			}},
		{use: "withdraw ID", short: "Withdraw a deposit and delete its content",
			example: "  xinqiao deposit withdraw 0123456789abcdef0123456789abcdef",
			method:  http.MethodDelete, path: "/api/v1/deposits/{id}"},
	})...)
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
			return fmt.Errorf("upload %s: %w", field.Value, err)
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
