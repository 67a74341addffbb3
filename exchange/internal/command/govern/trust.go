package govern

import (
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
)

// newTrustCommand returns `xinqiao trust`: the authority's care of the file with
// which outsiders check evidence.
func newTrustCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "trust",
		Short: "Maintain the trust file used to verify evidence",
	}, newTrustAdd())
}

func newTrustAdd() *cobra.Command {
	var trust string
	cmd := cli.New(&cobra.Command{
		Use:   "add --trust TRUST CERT…",
		Short: "Add signing certificates to a trust file (rarely needed)",
		Long: `Joins and renewals do not require this command: evidence files, archives and disclosures carry
the membership changes, and the first trust file verifies them.

Use it to verify a fork file, or another file without the membership changes, if it is signed
under a newer certificate. Each certificate must chain to the trust file's root and be valid now.
A department that joined later does not count towards the trust file's quorum.`,
		Example: "  xinqiao trust add --trust trust.json minzheng/sign.pem",
		Args:    cli.MinArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			t, err := fileio.ReadTrust(trust)
			if err != nil {
				return err
			}
			for _, path := range args {
				der, err := fileio.ReadCertificate(path)
				if err != nil {
					return err
				}
				next, dept, err := t.Add(der, time.Now())
				if err != nil {
					return cli.Hintf(exchange.Errorf("%s: %w", path, err),
						"xinqiao pki show %s shows the file's contents", path)
				}
				t = next
				cli.Notef(cmd, "%s is trusted as a certificate of %s\n", path, dept)
			}
			b, err := t.Encode()
			if err != nil {
				return err
			}
			if err := fileio.WriteFile(trust, 0o644, b); err != nil {
				return err
			}
			return wrote(cmd, args...)
		},
	}, cli.OutputFlag)
	cli.RequiredString(cmd, &trust, "trust", "trust file to update")
	return cmd
}
