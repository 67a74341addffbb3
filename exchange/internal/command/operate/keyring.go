package operate

import (
	"encoding/hex"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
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
	cmd := keystore.DeviceCommand(&cobra.Command{
		Use:   "show --keyring FILE",
		Short: "List a keyring's keys",
		Long: `List keys, oldest first. A key is active if it is in use, and held if it is kept for older data or
waits for its certificate.

A signing or encryption key is in use if the node's configuration or the ledger has its certificate.
The command finds the configuration beside the keyring, in XINQIAO_CONFIG or in /etc/xinqiao.
Without a node it reads sign.pem and enc.pem beside the keyring. If it cannot read the ledger, the
state of an older key is unknown: give --config, or for the sharing authority --standing.`,
		Example: `  xinqiao keyring show --keyring minzheng/keys.xq
  xinqiao keyring show --keyring unix:/run/xinqiao-keyring/agent.sock -o json`,
	}, &f)
	certs := addKeyUseFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		k, err := f.OpenOrDial()
		if err != nil {
			return err
		}
		defer k.Close()
		return showKeys(cmd, k, f.Keyring, *certs, time.Now())
	}
	cli.OutputFlag(cmd)
	f.AddRecoveryKey(cmd)
	return cmd
}

// shownKey is one row of `keyring show`.
type shownKey struct {
	Key    string     `json:"key"`
	Kind   string     `json:"kind"`
	Made   *time.Time `json:"made,omitempty"`
	From   string     `json:"from_epoch,omitempty"`
	Active bool       `json:"active"` // without any certificate, set for the key that is used by default
	State  string     `json:"state"`
	Public string     `json:"public_key,omitempty"` // uncompressed point, hexadecimal
}

func shownKeys(k *keyring.Keyring, use keyUse, epoch string) []shownKey {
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
		state := keyHeld
		if !key.Public.IsZero() {
			state = use.state(key)
		} else if row.Active {
			state = keyActive
		}
		row.State = state.String()
		if state != keyUnknown || use.anyCertified(key.Kind) {
			row.Active = state == keyActive
		}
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

func showKeys(cmd *cobra.Command, k *keyring.Keyring, path string, certs []string, now time.Time) error {
	use, err := findKeyUse(cmd, k, path, certs)
	if err != nil {
		return err
	}
	rows := shownKeys(k, use, ledger.Epoch(now))
	if slices.ContainsFunc(rows, func(r shownKey) bool { return r.State == keyUnknown.String() }) {
		cli.Notef(cmd,
			"to see whether the unknown keys are in use, give --config, or for the sharing authority --standing\n")
	}
	return cli.Show(cmd, rows, func(w io.Writer) {
		cli.Header(cmd, w, "KEY\tKIND\tMADE\tFROM EPOCH\tSTATE")
		for _, r := range rows {
			made := ""
			if r.Made != nil {
				made = cli.LocalTime(*r.Made)
			}
			cli.Row(w, r.Key, r.Kind, cli.Dash(made), cli.Dash(r.From), r.State)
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
