package operate

import (
	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
)

// newRenewCommand returns `xinqiao renew`: the last step of a rotation.
func newRenewCommand() *cobra.Command {
	var forget bool
	cmd := cli.New(&cobra.Command{
		Use:   "renew --config FILE",
		Short: "Load new certificates and keys into a running node",
		Long: `Reload the keyring and certificates, including the HTTPS certificate, and record the department's
certificates in the ledger. Exchanges continue. The new entry lists the previous certificates, so
data signed, encrypted or issued under them stays valid.

After losing a key, use --forget to omit the previous certificates. Their signatures become
invalid: stored responses are no longer served, and materials must be reissued.`,
		Example: `  xinqiao keyring rotate --keyring keys.xq --sign --enc
  xinqiao pki csr --keyring keys.xq --dept minzheng --out .   (and the CA: xinqiao pki renew)
  xinqiao renew --config node.yaml`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r, err := cli.CallRaw(cmd, admin.Renew(), forget)
			if err != nil || cli.WantsJSON(cmd) {
				return err
			}
			return printRenewed(cmd, r)
		},
	}, cli.ConfigFlag, cli.OutputFlag)
	cmd.Flags().BoolVar(&forget, "forget", false, "invalidate the previous certificates after a key loss")
	return cmd
}

func printRenewed(cmd *cobra.Command, r admin.Renewed) error {
	state := cli.Sprintf(cmd, "in force")
	if !r.Changed {
		state = cli.Sprintf(cmd, "the ledger holds the configured certificates already, or newer ones")
	}
	if _, err := cli.Printf(cmd, cmd.OutOrStdout(),
		"%s: signing certificate %s, until %s\nHTTPS certificate read again: until %s\n", state,
		r.Serial, cli.LocalTimestamp(r.Until), cli.LocalTimestamp(r.Web)); err != nil || !r.Changed {
		return err
	}
	cli.Notef(cmd, "the trust file stays valid; keep the old keys while data encrypted to them is needed\n")
	return nil
}
