package govern

import (
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
)

// newPKICommand returns `xinqiao pki`: the exchange's certificates.
func newPKICommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "pki",
		Short: "Manage certificate authorities and certificates",
		Long: `Manage the exchange's SM2 root and issuing CAs, departments' signing and encryption certificates,
and P-256 certificates for HTTPS.

Keyring passphrases come from --passphrase-file or XINQIAO_PASSPHRASE. If the CA's differs, use
--ca-passphrase-file or XINQIAO_CA_PASSPHRASE.`,
	}, newPKIInit(), newPKICSR(), newPKIIssue(), newPKIRenew(), newPKIRevoke(), newPKIList(), newPKIShow())
}

func days(n int) time.Duration { return time.Duration(n) * 24 * time.Hour }
