package audit

import (
	"context"
	"io"
	"os"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/ledger/timestamp"
	"xinqiao/ledger/verify"
)

// exportStamp writes the stamp file for the evidence that --stamp-for names.
func exportStamp(cmd *cobra.Command, out string) error {
	for _, name := range []string{"first", "last", "details", "from", "to", "partial"} {
		if cmd.Flags().Changed(name) {
			return cli.Usagef(cmd, "--%s cannot be used with --stamp-for", name)
		}
	}
	evidence := cli.Flag(cmd, "stamp-for")
	position, err := readPosition(cmd, evidence, out)
	if err != nil {
		return err
	}
	c, err := openLedger(cmd)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), cli.ResponseTimeout)
	defer cancel()
	data, err := c.Timestamp(ctx, position.Checkpoint.Size, position.Newest)
	if err != nil {
		return err
	}
	file, err := timestamp.Parse(data)
	if err != nil {
		return err
	}
	if file.Checkpoint != position.Checkpoint {
		return exchange.Errorf("the checkpoint in %s is not from this node's ledger", evidence)
	}
	err = fileio.WriteOutput(cmd, out, 0o600, func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	})
	if err == nil {
		cli.Notef(cmd, "Wrote %s. Check it: xqverify %s --trust TRUST --stamp %s --stamp-root ROOT\n",
			out, evidence, out)
	}
	return err
}

// readPosition also refuses an output path that would replace the evidence.
func readPosition(cmd *cobra.Command, evidence, out string) (verify.Position, error) {
	f, err := os.Open(evidence)
	if err != nil {
		return verify.Position{}, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return verify.Position{}, err
	}
	if info.IsDir() {
		return verify.Position{}, cli.Usagef(cmd, "%s is a directory: for an archive, name one of its .zip files; "+
			"an archive without one contains no entries yet", evidence)
	}
	if existing, err := os.Stat(out); err == nil && os.SameFile(info, existing) {
		return verify.Position{}, cli.Usagef(cmd, "--out would replace the evidence: a stamp is a separate file")
	}
	position, err := verify.ReadPosition(f, info.Size())
	if err != nil {
		return verify.Position{}, exchange.Errorf("%s: %w", evidence, err)
	}
	return position, nil
}
