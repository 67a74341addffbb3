package audit

import (
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/ledger"
	"xinqiao/ledger/audit"
	"xinqiao/ledger/verify"
)

func newLedgerDisclose() *cobra.Command {
	var since, out string
	cmd := cli.New(&cobra.Command{
		Use:   "disclose --config FILE --since TIME --out FILE",
		Short: "Export encrypted access details for the sharing authority",
		Long: `Export the ledger from --since to the latest cosigned checkpoint, with the details of every access
to which this department is a party. Only the sharing authority can decrypt the details, and it
can detect omissions. The export is recorded.`,
		Example: "  xinqiao ledger disclose --config node.yaml --since 2026-11-01T00:00:00+08:00 --out minzheng.disclosure",
		RunE: func(cmd *cobra.Command, _ []string) error {
			from, err := time.Parse(time.RFC3339, since)
			if err != nil {
				return cli.Usagef(cmd, "--since: %w", err)
			}
			cfg, err := cli.LoadConfig(cmd)
			if err != nil {
				return err
			}
			var d admin.Disclosed
			if err := fileio.WriteOutput(cmd, out, 0o600, func(w io.Writer) (err error) {
				d, err = cli.Download(cmd.Context(), cfg, admin.Disclose(), from, w)
				return err
			}); err != nil {
				return err
			}
			cli.Notef(cmd, "%s disclosed: %d details in the entries %d to %d\n", d.Department, d.Details, d.First,
				d.Next-1)
			return nil
		},
	}, cli.ConfigFlag)
	cli.RequiredString(cmd, &since, "since", "start time (inclusive), RFC 3339")
	cli.RequiredString(cmd, &out, "out", "output file, or - for standard output")
	return cmd
}

func newLedgerAudit() *cobra.Command {
	s := &searchFlags{}
	cmd := cli.New(&cobra.Command{
		Use:   "audit --trust FILE --keyring FILE --from TIME --to TIME DISCLOSURE…",
		Short: "Search disclosed accesses and detect omissions",
		Long: `As the sharing authority, decrypt the files from xinqiao ledger disclose and search their accesses
offline, for example for one person.

Each file must cover the whole period: create it after --to, with --since no later than --from.
The exit code is 3 if the result may be incomplete or a disclosure contradicts the ledger. The
report names the departments and entries concerned, and lists erased accesses, whose subjects
cannot be determined.`,
		Example: "  xinqiao ledger audit --trust trust.json --keyring authority/keys.xq --subject-file who --from 2026-11-01T00:00:00+08:00 --to 2026-12-01T00:00:00+08:00 *.disclosure",
		Args:    cli.MinArgs(1),
		RunE: func(cmd *cobra.Command, files []string) error {
			q, err := s.query(cmd)
			if err != nil {
				return cli.UsageError(cmd, err)
			}
			if q.Subject != "" { // no node checks this search, and a mistyped identifier would find nothing
				q.Subject = normalize.SearchID(q.Subject, exchange.Real)
				if !exchange.Real.Has(q.Subject) && !exchange.Synthetic.Has(q.Subject) {
					return cli.Usagef(cmd, "%s contains no citizen number or credit code", s.subjectFile)
				}
			}
			a, err := beginAudit(cmd)
			if err != nil {
				return err
			}
			a.Restrict(q.Subject)
			for _, name := range files {
				if err := addDisclosure(a, name); err != nil {
					return exchange.Errorf("%s: %w", name, err)
				}
			}
			rows, err := a.Search(q)
			if err != nil {
				return err
			}
			r := a.ReportFor(q)
			if cli.WantsJSON(cmd) {
				err = cli.PrintJSON(cmd.OutOrStdout(),
					map[string]any{"entries": append([]exchange.LedgerRow{}, rows...), "report": r})
			} else {
				render.LedgerTable(cmd, rows)
				printAudit(cmd, cmd.ErrOrStderr(), r)
			}
			if err == nil && !r.Complete() {
				err = cli.Exit(cli.ExitUnverified, exchange.Errorf("the result may be incomplete"))
			}
			return err
		},
	}, snapshot.AuthorityKeyFlags)
	flags := cmd.Flags()
	flags.String("trust", "", "trust file from the sharing authority")
	flags.String("enc-cert", "", "ignored: every encryption key in the keyring is tried")
	s.add(flags)
	cli.Require(cmd, "trust", "keyring", "from", "to")
	return cmd
}

func beginAudit(cmd *cobra.Command) (*audit.Audit, error) {
	file, err := os.ReadFile(cli.Flag(cmd, "trust"))
	if err != nil {
		return nil, err
	}
	trust, err := verify.ParseTrust(file)
	if err != nil {
		return nil, err
	}
	keys, _, err := snapshot.OpenAuthority(cmd)
	if err != nil {
		return nil, err
	}
	engine := gm.Emmansun()
	return query.NewAudit(trust, engine, func(entry ledger.ID, sealed []byte) ([]byte, error) {
		return envelope.OpenAny(engine, keystore.AnyKey{Keys: keys}, ledger.BodyContext(entry), sealed)
	}), nil
}

func addDisclosure(a *audit.Audit, name string) error {
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	return a.Add(file)
}

func printAudit(cmd *cobra.Command, w io.Writer, r audit.Report) {
	at := func(t time.Time) string { return t.Local().Format(time.RFC3339) }
	cli.Printf(cmd, w, "%s to %s, disclosed by %s: %d accesses, %d opened, %d erased\n",
		at(r.Period.From), at(r.Period.To), cli.CommaList(r.From), r.Accesses, r.Opened, len(r.Erased))
	for _, dept := range r.Silent {
		cli.Printf(cmd, w, "%s has disclosed nothing and holds details of these entries\n", dept)
	}
	for _, dept := range r.Short {
		cli.Printf(cmd, w, "the disclosure of %s does not cover the period: request a new one with --since %s\n", dept,
			at(r.Period.From))
	}
	for _, x := range r.Erased {
		cli.Printf(cmd, w,
			"entry %d, %s at %s, has an unknown subject: %s erased its detail on %s, reason: %s (entry %d)\n",
			x.Access, x.Requester, x.Holder, x.By, at(x.Time), x.Reason, x.Order)
	}
	for _, entry := range r.Unindexed {
		cli.Printf(cmd, w, "entry %d delivered a table or roll that may name the subject: no file has its full index\n",
			entry)
	}
	for _, x := range r.Findings {
		fmt.Fprintln(w, findingText(cmd, x))
	}
}

// findingText tells a clerk what is wrong, and what to do where nobody need be guilty.
func findingText(cmd *cobra.Command, x audit.Finding) string {
	switch x.Kind {
	case audit.Withheld:
		return cli.Sprintf(cmd, "%s has withheld the detail of entry %d", x.Dept, x.Entry)
	case audit.False:
		return cli.Sprintf(cmd, "%s disclosed details that do not match the commitment in entry %d", x.Dept, x.Entry)
	case audit.Tag:
		return cli.Sprintf(cmd, "%s gave entry %d a subject tag that conflicts with entry %d", x.Dept, x.Entry, x.Other)
	case audit.Forged:
		if x.Other != 0 {
			return cli.Sprintf(cmd, "%s recorded the request of entry %d again in entry %d, although it was sent once",
				x.Dept, x.Other, x.Entry)
		}
		return cli.Sprintf(cmd, "%s recorded entry %d without a valid request; it is not listed", x.Dept, x.Entry)
	case audit.Closed:
		return cli.Sprintf(cmd,
			"cannot decrypt entry %d from %s with this keyring and certificate: request a new disclosure",
			x.Entry, x.Dept)
	case audit.Later:
		return cli.Sprintf(cmd,
			"%s claims that entry %d erased the details of entry %d: "+
				"confirm with a newer disclosure from any department", x.Dept, x.Other, x.Entry)
	case audit.Unproven:
		return cli.Sprintf(cmd,
			"only %s attests the requester of entry %d, so it is not listed: the requester's certificate is missing",
			x.Dept, x.Entry)
	}
	return cli.Sprintf(cmd, "%s: %s, entry %d", x.Dept, x.Kind, x.Entry)
}
