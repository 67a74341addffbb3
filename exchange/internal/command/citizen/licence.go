package citizen

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/supply/source/attachment"
)

// newLicenceCommand returns `xinqiao licence`: the electronic licences that a department issues.
func newLicenceCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "licence",
		Short: "Issue and manage electronic licences",
		Long: `Manage electronic licences (电子证照). The issuing department maintains their status for all
departments. An item is issued as a licence if its catalogue entry has the field ecert_id.`,
	}, newLicenceIssue(), newLicenceImport(), newLicenceShow(), newLicenceExpiring(), newLicenceRepair(),
		newLicenceRefused(),
		newLicenceChange("suspend", exchange.LicenceSuspended, "Suspend a licence"),
		newLicenceChange("resume", exchange.LicenceValid, "Reinstate a suspended licence"),
		newLicenceChange("revoke", exchange.LicenceRevoked, "Revoke a licence permanently"))
}

func newLicenceIssue() *cobra.Command {
	var replaces string
	var attached []string
	cmd := cli.New(&cobra.Command{
		Use:   "issue FORM --config FILE",
		Short: "Issue a licence or a new version of one",
		Long: `Issue a licence. FORM (- for standard input) is the JSON body of POST /api/v1/licences: item,
subject, type, serial, fields, and optionally validFrom and validTo. The node assigns the
identifier and signs the licence.`,
		Example: "  xinqiao licence issue certificate.json --config node.yaml\n  xinqiao licence issue certificate.json --replaces 1.2.156.3005.2.11100000000013338W011.11110000000021135M.20230329701.003.Y --config node.yaml",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			text, err := fileio.ReadText(cmd, args[0], 1<<30)
			if err != nil {
				return err
			}
			var form exchange.LicenceForm
			dec := json.NewDecoder(bytes.NewReader(text))
			dec.DisallowUnknownFields()
			if err := dec.Decode(&form); err != nil {
				return cli.Hint(exchange.Errorf("%s: %w", args[0], err),
					"see the example in xinqiao manual integrate/licences")
			}
			if _, err := dec.Token(); !errors.Is(err, io.EOF) {
				return exchange.Errorf("decode %s: unexpected data after the JSON object", args[0])
			}
			if replaces != "" {
				form.Replaces = replaces
			}
			for _, a := range attached {
				field, name, ok := strings.Cut(a, "=")
				if !ok {
					return cli.Usagef(cmd, "--file %s: want FIELD=PATH", a)
				}
				value, err := placeFile(cmd, name, exchange.PartForm{Subject: form.Subject, Item: form.Item})
				if err != nil {
					return err
				}
				form.Fields = append(form.Fields, exchange.LicenceField{Field: exchange.Field(field), Value: value})
			}
			return actOnLicence(cmd, admin.LicenceAct{Issue: &form})
		},
	}, cli.NodeFlags)
	cmd.Flags().StringArrayVar(&attached, "file", nil, "PDF, OFD, PNG or JPEG attachment, as FIELD=PATH; repeatable")
	cmd.Flags().StringVar(&replaces, "replaces", "", "identifier of the current version to replace")
	return cmd
}

func newLicenceShow() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "show IDENTIFIER --config FILE",
		Short: "Show the status of a licence issued by this department",
		Long: `Show the current version of a licence. IDENTIFIER may refer to an earlier version. The read is
recorded in the ledger first.`,
		Example: "  xinqiao licence show 1.2.156.3005.2.11100000000013338W011.11110000000021135M.20230329701.003.Y --config node.yaml",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkLicence(cmd, args[0]); err != nil {
				return err
			}
			return actOnLicence(cmd, admin.LicenceAct{ID: args[0]})
		},
	}, cli.NodeFlags)
}

func newLicenceExpiring() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "lapsing --config FILE",
		Short: "List recently requested licences that are expiring or expired",
		Long: `List this department's licences that were requested in the last seven days and have expired or
will expire in the next seven. The read is recorded in the ledger first.`,
		Example: "  xinqiao licence lapsing --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			list, err := cli.Call(cmd, admin.ListExpiring(), admin.None{})
			if err != nil {
				return err
			}
			if list.More {
				cli.Notef(cmd, "The list is truncated; these licences expire first.\n")
			}
			return cli.Show(cmd, list, func(w io.Writer) {
				cli.Header(cmd, w, "LICENCE\tITEM\tSUBJECT\tEND\tASKED FOR")
				for _, l := range list.Licences {
					cli.Row(w, l.ID, l.Item, l.Subject.Key(), cli.LocalTime(l.ValidTo), cli.LocalTime(l.Asked))
				}
			})
		},
	}, cli.NodeFlags)
}

func newLicenceChange(verb string, to exchange.LicenceState, short string) *cobra.Command {
	var reason string
	cmd := cli.New(&cobra.Command{
		Use:   verb + " IDENTIFIER --reason CODE --config FILE",
		Short: short,
		Long: short + `.

After the command returns, no node serves the previous status, and every department that received
the licence can see the change. The reason code is defined by this department and is not shared.`,
		Example: "  xinqiao licence " + verb + " 1.2.156.3005.2.11100000000013338W011.11110000000021135M.20230329701.003.Y --reason court-order --config node.yaml",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			change := exchange.LicenceChange{ID: args[0], State: to, Reason: reason}
			if err := change.Check(); err != nil {
				return cli.InvalidInput(cmd, err)
			}
			return actOnLicence(cmd, admin.LicenceAct{Change: &change})
		},
	}, cli.NodeFlags)
	cli.RequiredString(cmd, &reason, "reason", "reason code, kept within this department")
	return cmd
}

func checkLicence(cmd *cobra.Command, id string) error {
	if _, err := exchange.ParseECertID(id); err != nil {
		return cli.InvalidInput(cmd, err)
	}
	return nil
}

// actOnLicence has the node do it, and prints how the licence stands then.
func actOnLicence(cmd *cobra.Command, act admin.LicenceAct) error {
	return cli.CallAndShow(cmd, admin.License(), act, func(cmd *cobra.Command, w io.Writer, l exchange.Licence) {
		until := "no end"
		if !l.ValidTo.IsZero() {
			until = cli.LocalTime(l.ValidTo)
		}
		cli.Printf(cmd, w,
			"licence\t%s\nitem\t%s\nholder\t%s\nstate\t%s since %s\nreason\t%s\nissued\t%s\nvalid "+
				"until\t%s\nmaterial\t%s\n", l.ID, l.Item, l.Subject.Key(), l.State,
			cli.LocalTime(l.Since), cli.Dash(l.Reason), cli.LocalTime(l.IssuedAt), until, l.Material)
		cli.PrintSeals(cmd, w, l.Seals)
	})
}

// placeFile has the node keep a file that belongs to a licence, and returns the value that
// names it.
func placeFile(cmd *cobra.Command, name string, f exchange.PartForm) (string, error) {
	in, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer in.Close()
	if f.Part, err = attachment.Describe(gm.Emmansun(), in); err != nil {
		return "", exchange.Errorf("%s: %w", name, err)
	}
	if _, err := in.Seek(0, io.SeekStart); err != nil {
		return "", err
	}
	_, err = cli.Call(cmd, admin.Attach(), admin.Attachment{Form: f, Content: in})
	return f.Part.String(), err
}
