package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
)

// newLicenceCommand returns `xinqiao licence`: the electronic licences that a department issues.
func newLicenceCommand() *cobra.Command {
	return parentCommand(&cobra.Command{
		Use:   "licence",
		Short: "Issue and manage electronic licences",
		Long: `Manage electronic licences (电子证照). The issuing department maintains their status for all
departments. An item is issued as a licence if its catalogue entry has the field ecert_id.`,
	}, newLicenceIssue(), newLicenceImport(), newLicenceShow(), newLicenceLapsing(),
		newLicenceChange("suspend", exchange.LicenceSuspended, "Suspend a licence"),
		newLicenceChange("resume", exchange.LicenceValid, "Reinstate a suspended licence"),
		newLicenceChange("revoke", exchange.LicenceRevoked, "Revoke a licence permanently"))
}

func newLicenceIssue() *cobra.Command {
	var replaces string
	var attached []string
	cmd := newCommand(&cobra.Command{
		Use:   "issue FORM --config FILE",
		Short: "Issue a licence or a new version of one",
		Long: `Issue a licence. FORM (- for standard input) is the JSON body of POST /api/v1/licences: item,
subject, type, serial, fields, and optionally validFrom and validTo. The node assigns the
identifier and signs the licence.`,
		Example: "  xinqiao licence issue certificate.json --config node.yaml\n  xinqiao licence issue certificate.json --replaces 1.2.156.3005.2.11100000000013338W011.11110000000021135M.20230329701.003.Y --config node.yaml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			text, err := readText(cmd, args[0], maxInput)
			if err != nil {
				return err
			}
			var form exchange.LicenceForm
			dec := json.NewDecoder(bytes.NewReader(text))
			dec.DisallowUnknownFields()
			if err := dec.Decode(&form); err != nil {
				return &hintError{fmt.Errorf("%s: %w", args[0], err),
					"see the example in xinqiao manual integrate/licences"}
			}
			if _, err := dec.Token(); !errors.Is(err, io.EOF) {
				return fmt.Errorf("decode %s: unexpected data after the JSON object", args[0])
			}
			if replaces != "" {
				form.Replaces = replaces
			}
			for _, a := range attached {
				field, name, ok := strings.Cut(a, "=")
				if !ok {
					return usageError(cmd, fmt.Errorf("--file %s: want FIELD=PATH", a))
				}
				value, err := placeFile(cmd, name, exchange.PartForm{Subject: form.Subject, Item: form.Item})
				if err != nil {
					return err
				}
				form.Fields = append(form.Fields, exchange.LicenceField{Field: exchange.Field(field), Value: value})
			}
			return actOnLicence(cmd, admin.LicenceAct{Issue: &form})
		},
	}, runningNode)
	cmd.Flags().StringArrayVar(&attached, "file", nil, "PDF, OFD, PNG or JPEG attachment, as FIELD=PATH; repeatable")
	cmd.Flags().StringVar(&replaces, "replaces", "", "identifier of the current version to replace")
	return cmd
}

func newLicenceShow() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:   "show IDENTIFIER --config FILE",
		Short: "Show the status of a licence issued by this department",
		Long: `Show the current version of a licence. IDENTIFIER may refer to an earlier version. The read is
recorded in the ledger first.`,
		Example: "  xinqiao licence show 1.2.156.3005.2.11100000000013338W011.11110000000021135M.20230329701.003.Y --config node.yaml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkLicence(cmd, args[0]); err != nil {
				return err
			}
			return actOnLicence(cmd, admin.LicenceAct{ID: args[0]})
		},
	}, runningNode)
}

func newLicenceLapsing() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:   "lapsing --config FILE",
		Short: "List recently requested licences that are expiring or expired",
		Long: `List this department's licences that were requested in the last seven days and have expired or
will expire in the next seven. The read is recorded in the ledger first.`,
		Example: "  xinqiao licence lapsing --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			list, err := askOwn(cmd, admin.ListExpiring(), admin.None{})
			if err != nil {
				return err
			}
			if list.More {
				notef(cmd, "The list is truncated; these licences expire first.\n")
			}
			return show(cmd, list, func(w io.Writer) {
				printHeader(cmd, w, "LICENCE\tITEM\tSUBJECT\tEND\tASKED FOR")
				for _, l := range list.Licences {
					printRow(w, l.ID, l.Item, l.Subject.Key(), localTime(l.ValidTo), localTime(l.Asked))
				}
			})
		},
	}, runningNode)
}

func newLicenceChange(verb string, to exchange.LicenceState, short string) *cobra.Command {
	var reason string
	cmd := newCommand(&cobra.Command{
		Use:   verb + " IDENTIFIER --reason CODE --config FILE",
		Short: short,
		Long: short + `.

After the command returns, no node serves the previous status, and every department that received
the licence can see the change. The reason code is defined by this department and is not shared.`,
		Example: "  xinqiao licence " + verb + " 1.2.156.3005.2.11100000000013338W011.11110000000021135M.20230329701.003.Y --reason court-order --config node.yaml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			change := exchange.LicenceChange{ID: args[0], State: to, Reason: reason}
			if err := change.Check(); err != nil {
				return usageError(cmd, &hintError{errors.New(err.Msg), err.Hint})
			}
			return actOnLicence(cmd, admin.LicenceAct{Change: &change})
		},
	}, runningNode)
	requiredString(cmd, &reason, "reason", "reason code, kept within this department")
	return cmd
}

func checkLicence(cmd *cobra.Command, id string) error {
	if _, err := exchange.ParseECertID(id); err != nil {
		return usageError(cmd, &hintError{errors.New(err.Msg), err.Hint})
	}
	return nil
}

// actOnLicence has the node do it, and prints how the licence stands then.
func actOnLicence(cmd *cobra.Command, act admin.LicenceAct) error {
	return callAndShow(cmd, admin.License(), act, func(cmd *cobra.Command, w io.Writer, l exchange.Licence) {
		until := "no end"
		if !l.ValidTo.IsZero() {
			until = localTime(l.ValidTo)
		}
		printf(cmd, w,
			"licence\t%s\nitem\t%s\nholder\t%s\nstate\t%s since %s\nreason\t%s\nissued\t%s\nvalid "+
				"until\t%s\nmaterial\t%s\n", l.ID, l.Item, l.Subject.Key(), l.State,
			localTime(l.Since), dash(l.Reason), localTime(l.IssuedAt), until, l.Material)
	})
}
