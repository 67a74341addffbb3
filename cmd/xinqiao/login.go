package main

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/node"
)

// fromAfar is how an administrator reaches their department's node over HTTPS, by their own key.
type fromAfar struct {
	keyringFlags
	node, ca string
}

func (f *fromAfar) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.node, "node", os.Getenv("XINQIAO_NODE"), "node URL, https://host:port (or XINQIAO_NODE)")
	cmd.Flags().StringVar(&f.ca, "ca", os.Getenv("XINQIAO_CA"), "web CA certificate, PEM (or XINQIAO_CA)")
}

// say has do say something to the node, with the key of the keyring.
func (f *fromAfar) say(cmd *cobra.Command, do func(*http.Client, *keyring.Keyring) error) error {
	if f.node == "" || f.ca == "" {
		return usageError(cmd, errors.New("--node and --ca are required"))
	}
	pool, err := readPool(f.ca)
	if err != nil {
		return err
	}
	keys, err := f.open(gm.Emmansun())
	if err != nil {
		return err
	}
	defer keys.Close()
	c := &http.Client{Timeout: 30 * time.Second, Transport: &http.Transport{TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS13, RootCAs: pool}}}
	defer c.CloseIdleConnections()
	return do(c, keys)
}

// newLoginCommand returns `xinqiao login`: a one-time link to the console, for any administrator.
func newLoginCommand() *cobra.Command {
	var f fromAfar
	cmd := keyringVerb(&cobra.Command{
		Use:   "login --node URL --ca FILE --keyring FILE",
		Short: "Print a one-time login link for the audit console",
		Long: `Print a one-time link to your department's audit console. You authenticate with a personal key
that the sharing authority has enrolled for an administrator (xinqiao admin); its role decides what
you see. The node's operator cannot grant access. To log in without a terminal, and to sign
decisions, use the signer page: xinqiao manual govern/signer.`,
		Example: "  xinqiao login --node https://10.1.0.5:8443 --ca web-ca.pem --keyring audit.xq",
	}, &f.keyringFlags)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return f.say(cmd, func(c *http.Client, keys *keyring.Keyring) error {
			link, err := node.LogIn(cmd.Context(), c, f.node, keys)
			if err != nil {
				return &hintError{err,
					"use the key of one of this department's administrators; see xinqiao member list -o json"}
			}
			fmt.Fprintln(cmd.OutOrStdout(), link)
			notef(cmd, "The link works once, within 10 minutes. Your earlier links stop working.\n")
			return nil
		})
	}
	f.add(cmd)
	return cmd
}
