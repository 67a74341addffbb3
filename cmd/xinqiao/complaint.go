package main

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
	"xinqiao/exchange/admin"
	"xinqiao/exchange/node"
)

func newComplaintCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "complaint",
		Short: "Handle complaints about the service centre",
		Long: `A complaint about the service centre is sealed to the sharing authority. The centre exports it, the
authority reads and answers it offline, and the centre submits the answer. Officers answer all
other complaints in the console; see xinqiao manual privacy/complaints.`,
	}
	cmd.AddCommand(newComplaintExport(), newComplaintRead(), newComplaintAnswer(), newComplaintSubmit())
	return cmd
}

func newComplaintExport() *cobra.Command {
	var own ownNode
	var out string
	cmd := &cobra.Command{
		Use:     "export --config FILE --out FILE",
		Short:   "Export the open sealed complaints, at the service centre",
		Example: "  xinqiao complaint export --config node.yaml --out complaints.json",
		Args:    usageArgs(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			list, err := askOwn(cmd, own, admin.ExportComplaints(), admin.None{})
			if err != nil {
				return err
			}
			if err := produce(cmd, out, 0o600, func(w io.Writer) error { return printJSON(w, list) }); err != nil {
				return err
			}
			notef(cmd, "Sealed complaints exported: %d\n", len(list))
			if out == "-" {
				return nil
			}
			return done(cmd, map[string]any{"file": out, "complaints": len(list)})
		},
	}
	own.add(cmd)
	cmd.Flags().StringVar(&out, "out", "", "output file, or - for standard output")
	mustRequire(cmd, "out")
	return cmd
}

// addKeyring adds only the flags that open the authority's keyring.
func (f *orderFlags) addKeyring(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.keys, "keyring", "", "the sharing authority's keyring")
	cmd.Flags().StringVar(&f.passphrase, "passphrase-file", "",
		"file with the keyring's passphrase (or XINQIAO_PASSPHRASE)")
}

func newComplaintRead() *cobra.Command {
	var f orderFlags
	cmd := &cobra.Command{
		Use:     "read EXPORT --keyring FILE",
		Short:   "Decrypt exported complaints, as the sharing authority",
		Example: "  xinqiao complaint read complaints.json --keyring authority/keys.xq",
		Args:    usageArgs(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			list, err := openComplaints(&f, args[0])
			if err != nil {
				return err
			}
			return show(cmd, list, func(w io.Writer) {
				for _, c := range list {
					lastDay := c.Due.Add(-time.Second).In(exchange.Zone()).Format(time.DateOnly)
					printf(cmd, w, "Complaint %s by %s about ledger entry %d; answer by %s\n", oneCell(c.ID),
						oneCell(c.Subject.Key()), c.Entry, lastDay)
					for line := range strings.SplitSeq(c.Text, "\n") {
						fmt.Fprintln(w, " ", strings.Map(quiet, line))
					}
				}
			})
		},
	}
	f.addKeyring(cmd)
	cmd.Flags().String("enc-cert", "", "ignored: every encryption key in the keyring is tried")
	mustRequire(cmd, "keyring")
	offerOutput(cmd)
	return cmd
}

func openComplaints(f *orderFlags, export string) ([]exchange.OpenedComplaint, error) {
	raw, err := os.ReadFile(export)
	if err != nil {
		return nil, err
	}
	var sealed []exchange.SealedComplaint
	if err := json.Unmarshal(raw, &sealed); err != nil {
		return nil, fmt.Errorf("%s: %w", export, err)
	}
	keys, _, err := f.open()
	if err != nil {
		return nil, err
	}
	list := make([]exchange.OpenedComplaint, len(sealed))
	for i, s := range sealed {
		if list[i], err = node.OpenComplaint(gm.Emmansun(), nil, anyKey{keys}, s); err != nil {
			return nil, fmt.Errorf("decrypt complaint %q: %w", s.ID, err)
		}
	}
	return list, nil
}

func newComplaintAnswer() *cobra.Command {
	var f orderFlags
	var upheld bool
	var text string
	cmd := &cobra.Command{
		Use:   "answer ID --upheld=BOOL --text TEXT --keyring FILE --out FILE",
		Short: "Sign the answer to a complaint, as the sharing authority",
		Example: `  xinqiao complaint answer 5be1f0c2a4b87c1e9d5a6b7c8d9e0f10 --upheld=true --text "投诉属实，已暂停经办人。" \
    --keyring authority/keys.xq --out answer.xq`,
		Args: usageArgs(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys, _, err := f.open()
			if err != nil {
				return err
			}
			key, _, err := newestKeys(keys)
			if err != nil {
				return err
			}
			signed, err := node.AnswerComplaint(key, args[0], upheld, text)
			if err != nil {
				return err
			}
			if err := os.WriteFile(f.out, signed, 0o600); err != nil {
				return err
			}
			notef(cmd, "Wrote %s. Next, at the service centre: xinqiao complaint submit --config node.yaml %s\n",
				f.out, f.out)
			return done(cmd, map[string]string{"id": args[0], "file": f.out})
		},
	}
	f.addKeyring(cmd)
	cmd.Flags().BoolVar(&upheld, "upheld", false, "whether the complaint is justified: true or false")
	cmd.Flags().StringVar(&text, "text", "", "the answer; the centre can read it, so do not name the person or access")
	cmd.Flags().StringVar(&f.out, "out", "", "output file for the signed answer")
	mustRequire(cmd, "upheld", "text", "keyring", "out")
	offerOutput(cmd)
	return cmd
}

func newComplaintSubmit() *cobra.Command {
	var own ownNode
	cmd := &cobra.Command{
		Use:     "submit ANSWER --config FILE",
		Short:   "Close a complaint with the sharing authority's answer, at the service centre",
		Example: "  xinqiao complaint submit answer.xq --config node.yaml",
		Args:    usageArgs(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			signed, err := os.ReadFile(args[0])
			if err != nil {
				return err
			}
			id, err := askOwn(cmd, own, admin.SubmitComplaintAnswer(), signed)
			if err != nil {
				return err
			}
			return show(cmd, map[string]string{"id": id}, func(w io.Writer) {
				printf(cmd, w, "Complaint %s is closed.\n", id)
			})
		},
	}
	own.add(cmd)
	return cmd
}
