package audit

import (
	"context"
	"errors"
	"io"
	"math"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/askbatch"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

func newLedgerExport() *cobra.Command {
	var x chosenExport
	var out string
	var whole rangeExport
	cmd := cli.New(&cobra.Command{
		Use: "export (--entry INDEX… | --of ANSWERS | --subject-file FILE | --certificate ID | " +
			"--case-certificate ID | --stamp-for FILE | --config FILE [--first INDEX] [--last INDEX]) --out FILE",
		Short: "Export an evidence file for xqverify",
		Long: `Export selected entries or a range as an evidence file. The export is recorded.

--subject-file selects all accesses to a person that this node can find. Other departments'
accesses at the same holder in the same month are included without details, so xqverify can detect
an omission before the last one. The limit is 100 entries; narrow the selection with --from and
--to.

On the node's machine, --config replaces the API settings. With --config and no selection, the
command exports a range, which can contain millions of entries. --details adds the details of
accesses to which this department is a party.

--certificate downloads a response certificate instead: a web page that proves what the holder
answered in one exchange. --case-certificate does so for all materials of a case. Both need the API
settings of a calling system that may read the response; --config is not enough.`,
		Example: `  xinqiao ledger export --entry 42 --entry 43 --out evidence.zip
  xinqiao ledger export --of answers.ndjson --out evidence.zip
  xinqiao ledger export --config node.yaml --subject-file person.txt --out accesses.zip
  xinqiao ledger export --config node.yaml --first 1000000 --last 1999999 --out range.zip
  xinqiao ledger export --certificate 5be1f0c2a4b87c1e9d5a6b7c8d9e0f10 --out response.html
  xinqiao ledger export --stamp-for evidence.zip --out evidence.stamp`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("stamp-for") {
				return exportStamp(cmd, out)
			}
			write := whole.write
			if slices.ContainsFunc([]string{"entry", "of", "subject-file"}, cmd.Flags().Changed) {
				write = x.write
			}
			if cmd.Flags().Changed("certificate") || cmd.Flags().Changed("case-certificate") {
				write = writeCertificate
			}
			if err := write(cmd, out); err != nil {
				return err
			}
			cli.Notef(cmd, "Wrote %s. Check it: xqverify %s --trust TRUST\n", out, out)
			return nil
		},
	}, localFlag, whole.add, certificateFlags)
	cmd.Flags().UintSliceVar(&x.entries, "entry", nil, "index of an entry to export; repeatable")
	cmd.Flags().StringVar(&x.answers, "of", "", "export the entries of the responses in this xinqiao ask output file")
	cmd.Flags().StringVar(&x.about.subjectFile, "subject-file", "",
		"export all accesses to the person identified in this file (- for standard input)")
	cmd.Flags().StringVar(&x.about.from, "from", "", "with --subject-file: start at the month of this date or RFC 3339 time")
	cmd.Flags().StringVar(&x.about.to, "to", "", "with --subject-file: last day (included), or end time (excluded)")
	cmd.Flags().String("stamp-for", "", "export the time-stamp file for this evidence file or certificate")
	x.about.addPartial(cmd.Flags())
	cli.RequiredString(cmd, &out, "out", "output file")
	cmd.MarkFlagsOneRequired("entry", "of", "subject-file", "certificate", "case-certificate", "stamp-for", "config")
	cmd.MarkFlagsMutuallyExclusive("entry", "of", "subject-file", "certificate", "case-certificate", "stamp-for")
	return cmd
}

// chosenExport says which entries are wanted, in one of three ways.
type chosenExport struct {
	entries []uint
	answers string
	about   searchFlags
}

// refuseRange fails if a flag of a range accompanies a selection.
func refuseRange(cmd *cobra.Command) error {
	for _, name := range []string{"first", "last", "details"} {
		if cmd.Flags().Changed(name) {
			return cli.Usagef(cmd, "--%s is for a range: use it with --config, and select nothing else", name)
		}
	}
	return nil
}

func (x *chosenExport) write(cmd *cobra.Command, out string) error {
	if err := refuseRange(cmd); err != nil {
		return err
	}
	c, err := openLedger(cmd)
	if err != nil {
		return err
	}
	indices := make([]uint64, len(x.entries))
	for i, e := range x.entries {
		indices[i] = uint64(e)
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), 4*cli.ResponseTimeout)
	defer cancel()
	var awaited []exchange.Dept
	switch {
	case x.answers != "":
		indices, err = askbatch.Receipts(x.answers)
	case x.about.subjectFile != "":
		indices, awaited, err = accessesAbout(ctx, cmd, c, &x.about)
	}
	if err != nil {
		return err
	}
	file, err := c.Evidence(ctx, indices...)
	if err != nil {
		return err
	}
	if len(awaited) > 0 {
		if err := checkStillAwaited(ctx, c, awaited); err != nil {
			return err
		}
	}
	return os.WriteFile(out, file, 0o600)
}

// checkStillAwaited fails if a member has returned its details since the search. The file would then lack that member's
// accesses without saying so.
func checkStillAwaited(ctx context.Context, c ledgerReader, awaited []exchange.Dept) error {
	// Every search by a detail names the awaited members. This one is about nobody.
	found, err := c.Find(ctx, exchange.LedgerQuery{Purpose: "none", Partial: true, Page: exchange.Page{Limit: 1}})
	if err == nil && !slices.Equal(found.Missing.Awaited, awaited) {
		return errors.New("a department has returned its details during the export; run the command again")
	}
	return err
}

// accessesAbout lists the accesses about a person that the node finds, and those before them in the same
// month: what others had, and what was erased, is linked on the ledger although no search finds it here. It also
// returns the members whose accesses the list may lack.
func accessesAbout(ctx context.Context, cmd *cobra.Command, c ledgerReader, s *searchFlags) (
	list []uint64, awaited []exchange.Dept, err error) {
	s.kind, s.limit = "access", 200
	q, err := s.query(cmd)
	if err != nil {
		return nil, nil, cli.UsageError(cmd, err)
	}
	for more := true; more; more = q.Page.Cursor != "" {
		found, err := c.Find(ctx, q)
		if err != nil {
			return nil, nil, err
		}
		if q.Page.Cursor == "" {
			render.NoteMissing(cmd, found.Missing)
			awaited = found.Missing.Awaited
		}
		q.Page.Cursor = found.Next
		for _, row := range found.Rows {
			list = append(list, row.Index)
		}
	}
	for i := 0; i < len(list); i++ {
		proof, err := c.Proof(ctx, list[i])
		if err != nil {
			return nil, nil, err
		}
		leaf, _, err := ledger.DecodeLeaf(proof.Leaf)
		if err != nil {
			return nil, nil, err
		}
		if leaf.Back > 0 && !slices.Contains(list, leaf.Back-1) {
			list = append(list, leaf.Back-1)
		}
	}
	if len(list) == 0 {
		return nil, nil, errors.New("this node found no access to this person's records")
	}
	return list, awaited, nil
}

// rangeExport is how `xinqiao ledger export` is told of a range.
type rangeExport struct {
	first, last uint64
	details     bool
}

func (x *rangeExport) add(cmd *cobra.Command) {
	cmd.Flags().Uint64Var(&x.first, "first", 0, "first index of the range")
	cmd.Flags().Uint64Var(&x.last, "last", math.MaxUint64, "last index of the range (default: the latest entry)")
	cmd.Flags().Lookup("last").DefValue = "0" // hides the sentinel default from the help
	cmd.Flags().BoolVar(&x.details, "details", false, "include the details of this department's accesses")
}

func (x *rangeExport) write(cmd *cobra.Command, out string) error {
	if x.last < x.first {
		return cli.Usagef(cmd, "--last is before --first")
	}
	cfg, err := cli.LoadConfig(cmd)
	if err != nil {
		return err
	}
	var done admin.Exported
	err = fileio.WriteOutput(cmd, out, 0o600, func(w io.Writer) (err error) {
		req := admin.ExportRequest{Range: verify.Range{First: x.first, Next: x.last + 1}, Details: x.details}
		done, err = cli.Download(cmd.Context(), cfg, admin.Export(), req, w)
		return err
	})
	if err == nil {
		cli.Notef(cmd, "%d entries, %d to %d, with the details of %d\n",
			done.Entries(), done.First, done.Next-1, done.Details)
	}
	return err
}
