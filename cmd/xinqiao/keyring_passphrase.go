package main

import (
	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
)

func newKeyringPassphrase() *cobra.Command {
	var f keyringFlags
	var newFile string
	cmd := keyringVerb(&cobra.Command{
		Use:   "passphrase --keyring FILE --new-passphrase-file FILE",
		Short: "Change a keyring's passphrase",
		Long: `Change the passphrase to the one in --new-passphrase-file or XINQIAO_NEW_PASSPHRASE. Existing
backups still open with the old passphrase, so rotate and retire the keys if it has leaked.`,
		Example: "  xinqiao keyring passphrase --keyring minzheng/keys.xq --passphrase-file old --new-passphrase-file new",
	}, &f)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		next, err := readPassphrase(newFile, "XINQIAO_NEW_PASSPHRASE")
		if err != nil {
			return err
		}
		defer clear(next)
		k, err := f.open(gm.Emmansun())
		if err != nil {
			return err
		}
		defer k.Close()
		if err := k.Rekey(next, keyringCost(cmd)); err != nil {
			return keyringError(err)
		}
		notef(cmd, "the passphrase is changed\n"+
			"next: update passphrase_file of the node or agent before its next start\n")
		return nil
	}
	cmd.Flags().StringVar(&newFile, "new-passphrase-file", "", "file with the new passphrase (or XINQIAO_NEW_PASSPHRASE)")
	return cmd
}
