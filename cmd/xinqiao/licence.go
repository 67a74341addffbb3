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
	"xinqiao/exchange/node"
)

// newLicenceCommand returns `xinqiao licence`: the electronic licences that a department issues.
func newLicenceCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "licence",
		Short: "Issue electronic licences, and suspend, resume or revoke them",
		Long: `Electronic licences (电子证照): the department that issues them says how they stand, for
every department to see. An item is issued as licences when its catalogue entry has the field
ecert_id.`,
	}
	cmd.AddCommand(newLicenceIssue(), newLicenceImport(), newLicenceShow(), newLicenceLapsing(),
		newLicenceChange("suspend", exchange.LicenceSuspended, "Suspend a licence until it is resumed"),
		newLicenceChange("resume", exchange.LicenceValid, "Make a suspended licence valid again"),
		newLicenceChange("revoke", exchange.LicenceRevoked, "Revoke a licence for good"))
	return cmd
}

func newLicenceIssue() *cobra.Command {
	var n ownNode
	var replaces string
	var attached []string
	cmd := &cobra.Command{
		Use:   "issue FORM --config FILE",
		Short: "Issue a licence, or with --replaces its next version",
		Long: `Issue a licence. FORM is a file, or - for standing input, with the body of POST
/api/v1/licences in JSON: item, subject, type, serial, fields, and validFrom and validTo where
it has a beginning or an end. The node makes the identifier and signs.`,
		Example: "  xinqiao licence issue certificate.json --config node.yaml\n  xinqiao licence issue certificate.json --replaces 1.2.156.3005.2.11100000000013338W011.11110000000021135M.20230329701.003.Y --config node.yaml",
		Args:    usageArgs(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			text, err := readText(cmd, args[0], maxInput)
			if err != nil {
				return err
			}
			var form exchange.LicenceForm
			dec := json.NewDecoder(bytes.NewReader(text))
			dec.DisallowUnknownFields()
			if err := dec.Decode(&form); err != nil {
				return &hintError{fmt.Errorf("%s: %w", args[0], err), "deploy/LICENCES.md shows a form"}
			}
			if _, err := dec.Token(); !errors.Is(err, io.EOF) {
				return fmt.Errorf("%s: something follows the form", args[0])
			}
			if replaces != "" {
				form.Replaces = replaces
			}
			for _, a := range attached {
				field, name, ok := strings.Cut(a, "=")
				if !ok {
					return usageError(cmd, fmt.Errorf("--file %s: want FIELD=PATH", a))
				}
				value, err := placeFile(cmd, n.config, name, exchange.PartForm{Subject: form.Subject, Item: form.Item})
				if err != nil {
					return err
				}
				form.Fields = append(form.Fields, exchange.LicenceField{Field: exchange.Field(field), Value: value})
			}
			return actOnLicence(cmd, n, node.LicenceAct{Issue: &form})
		},
	}
	n.add(cmd)
	cmd.Flags().StringArrayVar(&attached, "file", nil, "FIELD=PATH: the PDF, OFD, PNG or JPEG file of a field; may be repeated")
	cmd.Flags().StringVar(&replaces, "replaces", "", "identifier of the version in force that this one follows")
	return cmd
}

func newLicenceShow() *cobra.Command {
	var n ownNode
	cmd := &cobra.Command{
		Use:   "show IDENTIFIER --config FILE",
		Short: "Show how a licence of this department stands",
		Long: `Show the version in force of a licence that this department has issued; IDENTIFIER may be
that of an earlier one. That somebody has looked is put on the ledger first.`,
		Example: "  xinqiao licence show 1.2.156.3005.2.11100000000013338W011.11110000000021135M.20230329701.003.Y --config node.yaml",
		Args:    usageArgs(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkLicence(cmd, args[0]); err != nil {
				return err
			}
			return actOnLicence(cmd, n, node.LicenceAct{ID: args[0]})
		},
	}
	n.add(cmd)
	return cmd
}

func newLicenceLapsing() *cobra.Command {
	var n ownNode
	cmd := &cobra.Command{
		Use:   "lapsing --config FILE",
		Short: "List the licences that departments ask for and that end within a week, or have ended",
		Long: `List the licences of this department that somebody has asked for in the last seven days,
and that end in the next seven or have ended. That somebody has looked is put on the ledger first.`,
		Example: "  xinqiao licence lapsing --config node.yaml",
		Args:    usageArgs(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			list, err := askOwn[node.LapsingList](cmd, n, "/lapsing", nil)
			if err != nil {
				return err
			}
			if list.More {
				fmt.Fprintln(cmd.ErrOrStderr(), "There are more: these end first.")
			}
			return show(cmd, list, func(w io.Writer) {
				fmt.Fprintln(w, "LICENCE\tITEM\tHOLDER\tEND\tASKED FOR")
				for _, l := range list.Licences {
					fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", l.ID, l.Item, l.Subject.ID, localTime(l.ValidTo), localTime(l.Asked))
				}
			})
		},
	}
	n.add(cmd)
	return cmd
}

func newLicenceChange(verb string, to exchange.LicenceState, short string) *cobra.Command {
	var n ownNode
	var reason string
	cmd := &cobra.Command{
		Use:   verb + " IDENTIFIER --reason CODE --config FILE",
		Short: short,
		Long: short + `. When the command returns, no node gives out an answer any more that
says otherwise, and every department that was shown the licence can see what became of it. The
reason is a code of this department's own list and stays here.`,
		Example: "  xinqiao licence " + verb + " 1.2.156.3005.2.11100000000013338W011.11110000000021135M.20230329701.003.Y --reason court-order --config node.yaml",
		Args:    usageArgs(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			change := exchange.LicenceChange{ID: args[0], State: to, Reason: reason}
			if err := change.Check(); err != nil {
				return usageError(cmd, &hintError{errors.New(err.Msg), err.Hint})
			}
			return actOnLicence(cmd, n, node.LicenceAct{Change: &change})
		},
	}
	n.add(cmd)
	cmd.Flags().StringVar(&reason, "reason", "", "a code of this department's own list")
	mustRequire(cmd, "reason")
	return cmd
}

func checkLicence(cmd *cobra.Command, id string) error {
	if _, err := exchange.ParseECertID(id); err != nil {
		return usageError(cmd, &hintError{errors.New(err.Msg), err.Hint})
	}
	return nil
}

// actOnLicence has the node do it, and prints how the licence stands then.
func actOnLicence(cmd *cobra.Command, n ownNode, act node.LicenceAct) error {
	l, err := askOwn[exchange.Licence](cmd, n, "/licence", act)
	if err != nil {
		return err
	}
	return show(cmd, l, func(w io.Writer) {
		until := "no end"
		if !l.ValidTo.IsZero() {
			until = localTime(l.ValidTo)
		}
		fmt.Fprintf(w, "licence\t%s\nitem\t%s\nholder\t%s\nstate\t%s since %s\nreason\t%s\nissued\t%s\nvalid until\t%s\nmaterial\t%s\n", l.ID, l.Item, l.Subject.ID, l.State,
			localTime(l.Since), dash(l.Reason), localTime(l.IssuedAt), until, l.Material)
	})
}
