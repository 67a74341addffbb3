package audit

import (
	"context"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/ledger"
)

func certificateFlags(cmd *cobra.Command) {
	cmd.Flags().String("certificate", "", "download the response certificate of the exchange with this `id`")
	cmd.Flags().String("case-certificate", "", "download the response certificate of the case with this `id`")
}

func needsSystem(err error) error {
	return cli.Hint(err, "a certificate contains the response's values, so only a calling system that may read "+
		"them can download it; give that system's API settings, and no --config")
}

// writeCertificate downloads a response certificate. The admin socket cannot, because it may not read responses.
func writeCertificate(cmd *cobra.Command, out string) error {
	if err := refuseRange(cmd); err != nil {
		return err
	}
	if cmd.Flags().Changed("config") {
		return cli.Exit(cli.ExitUsage, needsSystem(errors.New("--config cannot download a certificate")))
	}
	c, err := cli.Client(cmd)
	if err != nil && cli.Flag(cmd, "token-file")+cli.Flag(cmd, "system")+cli.Flag(cmd, "client-cert") == "" {
		return needsSystem(err)
	}
	if err != nil {
		return err
	}
	download := c.ResponseCertificate
	id := cli.Flag(cmd, "certificate")
	if cmd.Flags().Changed("case-certificate") {
		download = c.CaseCertificate
		id = cli.Flag(cmd, "case-certificate")
	}
	if _, err := ledger.ParseID(id); err != nil {
		return cli.Usagef(cmd, "give the 32 hexadecimal digits in the field id of the response or the case, "+
			"not a case number or a ledger index")
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), 4*cli.ResponseTimeout)
	defer cancel()
	// The file is opened first, so that a wrong path records no download.
	return fileio.WriteOutput(cmd, out, 0o600, func(w io.Writer) error {
		page, err := download(ctx, id, string(cli.LocaleOf(cmd).Content()))
		if err != nil {
			return err
		}
		_, err = w.Write(page)
		return err
	})
}
