package audit

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/citizen/complaint"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/snapshot"
)

func newComplaintCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "complaint",
		Short: "Handle complaints about the service centre",
		Long: `A complaint about the service centre is sealed to the sharing authority. The centre exports it, the
authority reads and answers it offline, and the centre submits the answer. Officers answer all
other complaints in the console; see xinqiao manual privacy/complaints.`,
	}, newComplaintExport(), newComplaintRead(), newComplaintAnswer(), newComplaintSubmit())
}

func newComplaintExport() *cobra.Command {
	var out string
	cmd := cli.New(&cobra.Command{
		Use:     "export --config FILE --out FILE",
		Short:   "Export the open sealed complaints, at the service centre",
		Example: "  xinqiao complaint export --config node.yaml --out complaints.json",
		RunE: func(cmd *cobra.Command, _ []string) error {
			list, err := cli.Call(cmd, admin.ExportComplaints(), admin.None{})
			if err != nil {
				return err
			}
			if err := fileio.WriteOutput(cmd, out, 0o600,
				func(w io.Writer) error { return cli.PrintJSON(w, list) }); err != nil {
				return err
			}
			cli.Notef(cmd, "Sealed complaints exported: %d\n", len(list))
			if out == "-" {
				return nil
			}
			return cli.ShowJSON(cmd, map[string]any{"file": out, "complaints": len(list)})
		},
	}, cli.NodeFlags)
	cli.RequiredString(cmd, &out, "out", "output file, or - for standard output")
	return cmd
}

func newComplaintRead() *cobra.Command {
	cmd := cli.New(&cobra.Command{
		Use:     "read EXPORT --keyring FILE",
		Short:   "Decrypt exported complaints, as the sharing authority",
		Example: "  xinqiao complaint read complaints.json --keyring authority/keys.xq",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			list, err := openComplaints(cmd, args[0])
			if err != nil {
				return err
			}
			return cli.Show(cmd, list, func(w io.Writer) {
				for _, c := range list {
					lastDay := c.Due.Add(-time.Second).In(exchange.Zone()).Format(time.DateOnly)
					cli.Printf(cmd, w, "Complaint %s by %s about ledger entry %d; answer by %s\n", cli.OneCell(c.ID),
						cli.OneCell(c.Subject.Key()), c.Entry, lastDay)
					for line := range strings.SplitSeq(c.Text, "\n") {
						fmt.Fprintln(w, " ", strings.Map(cli.SafeRune, line))
					}
				}
			})
		},
	}, snapshot.AuthorityKeyFlags, cli.OutputFlag)
	cmd.Flags().String("enc-cert", "", "ignored: every encryption key in the keyring is tried")
	cli.Require(cmd, "keyring")
	return cmd
}

func openComplaints(cmd *cobra.Command, export string) ([]exchange.OpenedComplaint, error) {
	raw, err := os.ReadFile(export)
	if err != nil {
		return nil, err
	}
	var sealed []exchange.SealedComplaint
	if err := json.Unmarshal(raw, &sealed); err != nil {
		return nil, exchange.Errorf("%s: %w", export, err)
	}
	keys, _, err := snapshot.OpenAuthority(cmd)
	if err != nil {
		return nil, err
	}
	list := make([]exchange.OpenedComplaint, len(sealed))
	for i, s := range sealed {
		if list[i], err = complaint.Open(gm.Emmansun(), keystore.AnyKey{Keys: keys}, s); err != nil {
			return nil, exchange.Errorf("decrypt complaint %q: %w", s.ID, err)
		}
	}
	return list, nil
}

func newComplaintAnswer() *cobra.Command {
	var upheld bool
	var text, out string
	cmd := cli.New(&cobra.Command{
		Use:   "answer ID --upheld=BOOL --text TEXT --keyring FILE --out FILE",
		Short: "Sign the answer to a complaint, as the sharing authority",
		Example: `  xinqiao complaint answer 5be1f0c2a4b87c1e9d5a6b7c8d9e0f10 --upheld=true --text "投诉属实，已暂停经办人。" \
    --keyring authority/keys.xq --out answer.xq`,
		Args: cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys, _, err := snapshot.OpenAuthority(cmd)
			if err != nil {
				return err
			}
			key, _, err := keystore.NewestKeys(keys)
			if err != nil {
				return err
			}
			signed, err := complaint.SignAnswer(key, args[0], upheld, text)
			if err != nil {
				return err
			}
			if err := os.WriteFile(out, signed, 0o600); err != nil {
				return err
			}
			cli.Notef(cmd, "Wrote %s. Next, at the service centre: xinqiao complaint submit --config node.yaml %s\n",
				out, out)
			return cli.ShowJSON(cmd, map[string]string{"id": args[0], "file": out})
		},
	}, snapshot.AuthorityKeyFlags, cli.OutputFlag)
	cmd.Flags().BoolVar(&upheld, "upheld", false, "whether the complaint is justified: true or false")
	cmd.Flags().StringVar(&text, "text", "", "the answer; the centre can read it, so do not name the person or access")
	cmd.Flags().StringVar(&out, "out", "", "output file for the signed answer")
	cli.Require(cmd, "upheld", "text", "keyring", "out")
	return cmd
}

func newComplaintSubmit() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "submit ANSWER --config FILE",
		Short:   "Close a complaint with the sharing authority's answer, at the service centre",
		Example: "  xinqiao complaint submit answer.xq --config node.yaml",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			signed, err := os.ReadFile(args[0])
			if err != nil {
				return err
			}
			id, err := cli.Call(cmd, admin.SubmitComplaintAnswer(), signed)
			if err != nil {
				return err
			}
			return cli.Showf(cmd, map[string]string{"id": id}, "Complaint %s is closed.\n", id)
		},
	}, cli.NodeFlags)
}
