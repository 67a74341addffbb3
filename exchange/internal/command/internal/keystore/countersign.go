package keystore

import (
	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/ledger/durable"
	"xinqiao/policy/rule"
)

// SignInto has sign add an administrator's signature to a bundle, and saves the bundle at path. Without a keyring it
// only says that nothing was signed.
func (f *Flags) SignInto(cmd *cobra.Command, path string, bundle *rule.Signed, sign func(rule.Signer) error) (
	signed bool, err error) {
	if f.Keyring == "" {
		cli.Notef(cmd, "Nothing was signed: add --keyring to sign.\n")
		return false, nil
	}
	keys, err := f.Open(gm.Emmansun())
	if err != nil {
		return false, err
	}
	defer keys.Close()
	if err := sign(keys); err != nil {
		return false, err
	}
	content, err := bundle.Encode()
	if err != nil {
		return false, err
	}
	err = durable.Replace(path, 0o644, durable.Bytes(content), nil)
	return err == nil, err
}
