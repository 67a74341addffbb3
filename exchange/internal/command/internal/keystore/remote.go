package keystore

import (
	"crypto/tls"
	"net/http"
	"os"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/command/internal/cli"
)

// Remote is how an administrator reaches their department's node over HTTPS, by their own key.
type Remote struct {
	Flags
	Node, ca string
}

// Add adds --node and --ca.
func (f *Remote) Add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.Node, "node", os.Getenv("XINQIAO_NODE"), "node URL, https://host:port (or XINQIAO_NODE)")
	cmd.Flags().StringVar(&f.ca, "ca", os.Getenv("XINQIAO_CA"), "web CA certificate, PEM (or XINQIAO_CA)")
}

// Call opens the keyring and an HTTPS client, and passes both to do.
func (f *Remote) Call(cmd *cobra.Command, do func(*http.Client, *keyring.Keyring) error) error {
	if f.Node == "" || f.ca == "" {
		return cli.Usagef(cmd, "--node and --ca are required")
	}
	pool, err := cli.ReadPool(f.ca)
	if err != nil {
		return err
	}
	keys, err := f.Open(gm.Emmansun())
	if err != nil {
		return err
	}
	defer keys.Close()
	c := &http.Client{Timeout: 30 * time.Second, Transport: &http.Transport{TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS13, RootCAs: pool}}}
	defer c.CloseIdleConnections()
	return do(c, keys)
}
