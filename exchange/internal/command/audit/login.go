package audit

import (
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/node"
)

// newLoginCommand returns `xinqiao login`: a one-time link to the console, for any administrator.
func newLoginCommand() *cobra.Command {
	var f keystore.Remote
	cmd := keystore.Command(&cobra.Command{
		Use:   "login --node URL --ca FILE --keyring FILE",
		Short: "Print a one-time login link for the console",
		Long: `Print a one-time link to your department's console. You authenticate with a personal key
that the sharing authority has enrolled for an administrator (xinqiao admin); its role decides what
you see. The node's operator cannot grant access. To log in without a terminal, and to sign
decisions, use the signer page: xinqiao manual govern/signer.`,
		Example: "  xinqiao login --node https://10.1.0.5:8443 --ca web-ca.pem --keyring audit.xq",
	}, &f.Flags)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return f.Call(cmd, func(c *http.Client, keys *keyring.Keyring) error {
			link, err := node.LogIn(cmd.Context(), c, f.Node, keys)
			if err != nil {
				return cli.Hint(err,
					"use the key of one of this department's administrators; see xinqiao member list -o json")
			}
			fmt.Fprintln(cmd.OutOrStdout(), link)
			cli.Notef(cmd, "The link works once, within 10 minutes. Your earlier links stop working.\n")
			return nil
		})
	}
	f.Add(cmd)
	return cmd
}
