package main

import (
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/ledger"
)

// newKeyringCommand returns `xinqiao keyring`: a department's keys and their
// generations.
func newKeyringCommand() *cobra.Command {
	return parentCommand(&cobra.Command{
		Use:   "keyring",
		Short: "Manage a department's private keys",
		Long: `A keyring file stores signing, encryption and master keys, encrypted with the passphrase from
--passphrase-file or XINQIAO_PASSPHRASE. No command prints or exports a private key. Changes
replace the file atomically and do not interrupt a running node or agent. Back up the file after
each change.`,
	}, newKeyringShow(), newKeyringRotate(), newKeyringRetire(), newKeyringPassphrase(), newKeyringImport(),
		newKeyringServe(), newKeyringDevice())
}

// keyringCostKey is the context key by which tests lower keyringCost.
type keyringCostKey struct{}

// keyringCost returns the passphrase cost of the keyrings that a command creates.
func keyringCost(cmd *cobra.Command) keyring.Cost {
	if cost, ok := cmd.Context().Value(keyringCostKey{}).(keyring.Cost); ok {
		return cost
	}
	return keyring.DefaultCost()
}

// keyringFlags are those of every keyring verb.
type keyringFlags struct{ keyring, passphraseFile string }

// keyringVerb adds them to a verb, and what all verbs have in common.
func keyringVerb(cmd *cobra.Command, f *keyringFlags) *cobra.Command {
	f.flags(cmd)
	mustRequire(cmd, "keyring")
	return cmd
}

func (f *keyringFlags) flags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.keyring, "keyring", "", "keyring file")
	cmd.Flags().StringVar(&f.passphraseFile, "passphrase-file", "", "file with the keyring's passphrase (or XINQIAO_PASSPHRASE)")
}

// addSigner adds the flags for a command that only previews without a keyring.
func (f *keyringFlags) addSigner(cmd *cobra.Command) {
	f.flags(cmd)
	cmd.Flag("keyring").Usage = "your personal keyring; omit it to preview without signing"
}

// passphrase reads the passphrase; the caller clears it.
func (f *keyringFlags) passphrase() ([]byte, error) {
	return readPassphrase(f.passphraseFile, "XINQIAO_PASSPHRASE")
}

// open opens the keyring file.
func (f *keyringFlags) open(engine gm.Engine) (*keyring.Keyring, error) {
	passphrase, err := f.passphrase()
	if err != nil {
		return nil, err
	}
	defer clear(passphrase)
	k, err := keyring.Open(f.keyring, passphrase, engine)
	return k, keyringError(err)
}

// keyringError adds what to do about an error of a keyring.
func keyringError(err error) error {
	return withHint(err, []hinted{
		{fs.ErrNotExist, exitFailed,
			"create a keyring with `xinqiao pki csr`, or from existing keys with `xinqiao keyring import`"},
		{fs.ErrExist, exitFailed, "a keyring is never overwritten; choose a new file name"},
		{keyring.ErrLast, exitFailed, "create the replacement key first: xinqiao keyring rotate"},
	})
}

func newKeyringShow() *cobra.Command {
	var f keyringFlags
	var certs []string
	cmd := keyringVerb(&cobra.Command{
		Use:   "show --keyring FILE",
		Short: "List a keyring's keys",
		Long: `List keys, oldest first. Active keys are those used by default: the signing and encryption keys of
the --cert certificates (or else the oldest), the tag master key of the current epoch, and the
newest local master key.`,
		Example: `  xinqiao keyring show --keyring minzheng/keys.xq --cert minzheng/sign.pem --cert minzheng/enc.pem
  xinqiao keyring show --keyring unix:/run/xinqiao/keyring/agent.sock -o json`,
	}, &f)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		k, err := f.openOrDial()
		if err != nil {
			return err
		}
		defer k.Close()
		if err := useCertificates(k, certs); err != nil {
			return err
		}
		return showKeys(cmd, k, time.Now())
	}
	offerOutput(cmd)
	cmd.Flags().StringArrayVar(&certs, "cert", nil, "current department certificate, PEM; repeatable")
	return cmd
}

// agentPrefix marks a keyring that an agent holds, as in a node's configuration.
const agentPrefix = "unix:"

func (f *keyringFlags) byAgent() bool { return strings.HasPrefix(f.keyring, agentPrefix) }

// openOrDial opens a file, or asks the agent at unix:PATH.
func (f *keyringFlags) openOrDial() (*keyring.Keyring, error) {
	if !f.byAgent() {
		return f.open(gm.Emmansun())
	}
	d, err := keyring.Dial(strings.TrimPrefix(f.keyring, agentPrefix))
	if err != nil {
		return nil, keyringError(err)
	}
	return keyring.New(gm.Emmansun(), d)
}

// useCertificates makes the keys that certificates name the active ones.
func useCertificates(k *keyring.Keyring, paths []string) error {
	sign, enc := k.SignPublic(), k.EncPublic()
	for _, path := range paths {
		der, err := readCertificate(path)
		if err != nil {
			return err
		}
		who, err := cert.Inspect(der)
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		switch who.Usage {
		case cert.Signing:
			sign = who.Key
		case cert.Encryption:
			enc = who.Key
		}
	}
	if err := k.Use(sign, enc); err != nil {
		return &hintError{fmt.Errorf("the certificate's key is not in this keyring: %w", err),
			"list the keys without --cert"}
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
	return show(cmd, rows, func(w io.Writer) {
		printHeader(cmd, w, "KEY\tKIND\tMADE\tFROM EPOCH\tSTATE")
		for _, r := range rows {
			made, state := "", "held"
			if r.Made != nil {
				made = localTime(*r.Made)
			}
			if r.Active {
				state = "active"
			}
			printRow(w, r.Key, r.Kind, dash(made), dash(r.From), state)
		}
	})
}

// readSecretFile reads a small file with a key; the caller clears it.
func readSecretFile(path string) ([]byte, error) {
	const limit = 64 << 10
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > limit {
		return nil, fmt.Errorf("%s must be a regular file of at most %d bytes", path, limit)
	}
	return os.ReadFile(path)
}
