package operate

import (
	"encoding/hex"
	"io"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/cli"
	"xinqiao/cmd/xinqiao/internal/fileio"
	"xinqiao/cmd/xinqiao/internal/keystore"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/ledger"
)

// newKeyringCommand returns `xinqiao keyring`: a department's keys and their
// generations.
func newKeyringCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "keyring",
		Short: "Manage a department's private keys",
		Long: `A keyring file stores signing, encryption and master keys, encrypted with the passphrase from
--passphrase-file or XINQIAO_PASSPHRASE. No command prints or exports a private key. Changes
replace the file atomically and do not interrupt a running node or agent. Back up the file after
each change.`,
	}, newKeyringShow(), newKeyringRotate(), newKeyringRetire(), newKeyringPassphrase(), newKeyringImport(),
		newKeyringServe(), newKeyringDevice())
}

func newKeyringShow() *cobra.Command {
	var f keystore.Flags
	var certs []string
	cmd := keystore.DeviceCommand(&cobra.Command{
		Use:   "show --keyring FILE",
		Short: "List a keyring's keys",
		Long: `List keys, oldest first. Active keys are those used by default: the signing and encryption keys of
the --cert certificates (or else the oldest), the tag master key of the current epoch, and the
newest local master key.`,
		Example: `  xinqiao keyring show --keyring minzheng/keys.xq --cert minzheng/sign.pem --cert minzheng/enc.pem
  xinqiao keyring show --keyring unix:/run/xinqiao/keyring/agent.sock -o json`,
	}, &f)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		k, err := f.OpenOrDial()
		if err != nil {
			return err
		}
		defer k.Close()
		if err := useCertificates(k, certs); err != nil {
			return err
		}
		return showKeys(cmd, k, time.Now())
	}
	cli.OutputFlag(cmd)
	f.AddRecoveryKey(cmd)
	cmd.Flags().StringArrayVar(&certs, "cert", nil, "current department certificate, PEM; repeatable")
	return cmd
}

// useCertificates makes the keys that certificates name the active ones.
func useCertificates(k *keyring.Keyring, paths []string) error {
	sign, enc := k.SignPublic(), k.EncPublic()
	for _, path := range paths {
		der, err := fileio.ReadCertificate(path)
		if err != nil {
			return err
		}
		who, err := cert.Inspect(der)
		if err != nil {
			return cli.Errorf("%s: %w", path, err)
		}
		switch who.Usage {
		case cert.Signing:
			sign = who.Key
		case cert.Encryption:
			enc = who.Key
		}
	}
	if err := k.Use(sign, enc); err != nil {
		return cli.Hint(cli.Errorf("the certificate's key is not in this keyring: %w", err),
			"list the keys without --cert")
	}
	return nil
}

// shownKey is one row of `keyring show`.
type shownKey struct {
	Key    string     `json:"key"`
	Kind   string     `json:"kind"`
	Made   *time.Time `json:"made,omitempty"`
	From   string     `json:"from_epoch,omitempty"`
	Active bool       `json:"active"`
	Public string     `json:"public_key,omitempty"` // uncompressed point, hexadecimal
}

func shownKeys(k *keyring.Keyring, epoch string) []shownKey {
	active := map[keyring.Kind]keyring.ID{}
	for _, key := range k.Keys() {
		switch key.Kind {
		case keyring.KindSign, keyring.KindEnc:
			if key.Public == k.SignPublic() || key.Public == k.EncPublic() {
				active[key.Kind] = key.ID
			}
		case keyring.KindTag:
			if key.From <= epoch {
				active[key.Kind] = key.ID
			}
		default:
			active[key.Kind] = key.ID
		}
	}
	var rows []shownKey
	for _, key := range k.Keys() {
		row := shownKey{Key: key.ID.String(), Kind: key.Kind.String(), From: key.From, Active: active[key.Kind] == key.ID}
		if !key.Made.IsZero() {
			row.Made = &key.Made
		}
		if !key.Public.IsZero() {
			row.Public = hex.EncodeToString(key.Public.Bytes())
		}
		rows = append(rows, row)
	}
	return rows
}

func showKeys(cmd *cobra.Command, k *keyring.Keyring, now time.Time) error {
	rows := shownKeys(k, ledger.Epoch(now))
	return cli.Show(cmd, rows, func(w io.Writer) {
		cli.Header(cmd, w, "KEY\tKIND\tMADE\tFROM EPOCH\tSTATE")
		for _, r := range rows {
			made, state := "", "held"
			if r.Made != nil {
				made = cli.LocalTime(*r.Made)
			}
			if r.Active {
				state = "active"
			}
			cli.Row(w, r.Key, r.Kind, cli.Dash(made), cli.Dash(r.From), state)
		}
	})
}

func newKeyringPassphrase() *cobra.Command {
	var f keystore.Flags
	var newFile string
	cmd := keystore.DeviceCommand(&cobra.Command{
		Use:   "passphrase --keyring FILE --new-passphrase-file FILE",
		Short: "Change a keyring's passphrase",
		Long: `Change the passphrase to the one in --new-passphrase-file or XINQIAO_NEW_PASSPHRASE. Existing
backups still open with the old passphrase, so rotate and retire the keys if it has leaked.`,
		Example: "  xinqiao keyring passphrase --keyring minzheng/keys.xq --passphrase-file old --new-passphrase-file new",
	}, &f)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		next, err := keystore.ReadPassphrase(newFile, "XINQIAO_NEW_PASSPHRASE")
		if err != nil {
			return err
		}
		defer clear(next)
		k, err := f.Open(gm.Emmansun())
		if err != nil {
			return err
		}
		defer k.Close()
		if err := k.Rekey(next, keystore.Cost(cmd)); err != nil {
			return keystore.Advise(err)
		}
		cli.Notef(cmd, "the passphrase is changed\n"+
			"next: update passphrase_file of the node or agent before its next start\n")
		return nil
	}
	cmd.Flags().StringVar(&newFile, "new-passphrase-file", "", "file with the new passphrase (or XINQIAO_NEW_PASSPHRASE)")
	return cmd
}

func newKeyringRetire() *cobra.Command {
	var f keystore.Flags
	var name string
	cmd := keystore.DeviceCommand(&cobra.Command{
		Use:   "retire --keyring FILE --key-id KEY",
		Short: "Destroy a private key that is no longer needed",
		Long: `Permanently destroy a private signing or encryption key. Data encrypted to it can no longer be
decrypted. Give the full key ID from xinqiao keyring show. Existing backups still contain the key.`,
		Example: "  xinqiao keyring retire --keyring minzheng/keys.xq --key-id 0123456789abcdef0123456789abcdef",
	}, &f)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		k, err := f.Open(gm.Emmansun())
		if err != nil {
			return err
		}
		defer k.Close()
		key, err := named(k, name)
		if err != nil {
			return cli.UsageError(cmd, err)
		}
		if err := k.Retire(key.Public); err != nil {
			return keystore.Advise(err)
		}
		cli.Notef(cmd, "retired the %s key %s\n"+
			"next: destroy backups that contain it; run `xinqiao renew` or restart to unload it from a node or agent\n", key.Kind, key.ID)
		return cli.ShowJSON(cmd, map[string]string{"retired": key.ID.String(), "kind": key.Kind.String()})
	}
	cli.OutputFlag(cmd)
	cli.RequiredString(cmd, &name, "key-id", "key ID, all 32 digits")
	return cmd
}

// named returns the SM2 key with exactly this name.
func named(k *keyring.Keyring, name string) (keyring.Key, error) {
	for _, key := range k.Keys() {
		if key.ID.String() != name {
			continue
		}
		if key.Public.IsZero() {
			return key, cli.Errorf("cannot retire %s: it is a master key of kind %q, and stored data depends on it",
				name, key.Kind)
		}
		return key, nil
	}
	return keyring.Key{}, cli.Errorf("%w: %s", keyring.ErrNoKey, name)
}
