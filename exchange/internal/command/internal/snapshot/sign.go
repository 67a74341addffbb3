package snapshot

import (
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
)

// OwnKeys returns the keys by which the authority recognises its earlier entries: those in its keyring, and retired
// ones that the root beside the keyring has certified.
func OwnKeys(cmd *cobra.Command, keys *keyring.Keyring, s governance.Snapshot) []gm.PublicKey {
	root, _ := fileio.ReadCertificate(filepath.Join(filepath.Dir(cli.Flag(cmd, "keyring")),
		ca.RootFile)) // it is optional
	return append(keys.SignKeys(), governance.AuthorityKeys(root, s.Signed, cli.Now(cmd))...)
}

// SignOrder signs changes with the key of the authority's certificate in force.
func SignOrder(s governance.Snapshot, keys *keyring.Keyring, now time.Time,
	changes ...ledger.FactChange) ([]byte, error) {
	ordinary := func(c ledger.FactChange) bool { return !ledger.Entry{Author: exchange.Authority, Fact: &c}.IsRenewal() }
	switch current, known := s.Authority(); {
	case !known: // the ledger refuses a wrong key
	case keys.Use(current.Key, keys.EncPublic()) != nil:
		return nil, errors.New("the keyring lacks the key of the authority's certificate in the ledger")
	case now.After(current.NotAfter) && slices.ContainsFunc(changes, ordinary):
		return nil, cli.Hint(exchange.Errorf("the authority's certificate expired at %s",
			cli.LocalTime(current.NotAfter)),
			"run xinqiao authority renew first; see xinqiao manual operate/renewal")
	}
	return s.Order(gm.Emmansun(), keys, now, changes...)
}

// AuthorityKeyFlags adds the flags that open the authority's keyring.
func AuthorityKeyFlags(cmd *cobra.Command) {
	cmd.Flags().String("keyring", "", "the sharing authority's keyring")
	cmd.Flags().String("passphrase-file", "", "file with the keyring's passphrase (or XINQIAO_PASSPHRASE)")
}

// ChangeFlags adds the required flags for signing a change as the sharing authority.
func ChangeFlags(cmd *cobra.Command) {
	OptionalChangeFlags(cmd)
	cli.Require(cmd, "standing", "keyring", "out")
}

// OptionalChangeFlags adds the flags where there is another way than an order.
func OptionalChangeFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.String("standing", "", "inbox or other governance snapshot (xinqiao authority fetch)")
	AuthorityKeyFlags(cmd)
	OutFlags(cmd)
}

// OutFlags adds the flags that say where signed changes go, and -o.
func OutFlags(cmd *cobra.Command) {
	cmd.Flags().String("out", "", "output file for the signed change")
	cmd.Flags().Bool("append", false, "keep the unsubmitted changes in that file, and add to them")
	cli.OutputFlag(cmd)
}

// SignChange writes the order and says what is next.
func SignChange(cmd *cobra.Command, s governance.Snapshot, changes ...ledger.FactChange) error {
	out := cli.Flag(cmd, "out")
	order, err := SignedChange(cmd, s, changes...)
	if err != nil {
		return err
	}
	s, err = s.After(gm.Emmansun(), order)
	if err != nil {
		return err
	}
	if err := WriteOutbox(cmd, out, s); err != nil {
		return err
	}
	NoteNext(cmd, out)
	return ShowChange(cmd, changes)
}

// ShowChange prints what is in the order, for a script.
func ShowChange(cmd *cobra.Command, changes []ledger.FactChange) error {
	type change struct {
		Type   string `json:"type"`
		Key    string `json:"key"`
		Action string `json:"action"`
	}
	list := []change{}
	for _, c := range changes {
		list = append(list, change{c.Type.String(), c.Key, c.Action.String()})
	}
	return cli.ShowJSON(cmd, map[string]any{"file": cli.Flag(cmd, "out"), "changes": list})
}

// OpenAuthority returns the authority's keyring and its passphrase.
func OpenAuthority(cmd *cobra.Command) (*keyring.Keyring, []byte, error) {
	secret, err := (host.Config{PassphraseFile: cli.Flag(cmd, "passphrase-file")}).Passphrase()
	if err != nil {
		return nil, nil, err
	}
	authority, err := keyring.Open(cli.Flag(cmd, "keyring"), secret, gm.Emmansun())
	if err != nil {
		return nil, nil, exchange.Errorf("open the authority's keyring: %w", err)
	}
	return authority, secret, nil
}

// SignedChange returns the order.
func SignedChange(cmd *cobra.Command, s governance.Snapshot, changes ...ledger.FactChange) ([]byte, error) {
	authority, _, err := OpenAuthority(cmd)
	if err != nil {
		return nil, err
	}
	defer authority.Close()
	return SignProven(cmd, s, authority, changes...)
}

// SignProven is SignedChange with an open keyring.
func SignProven(cmd *cobra.Command, s governance.Snapshot, keys *keyring.Keyring,
	changes ...ledger.FactChange) ([]byte, error) {
	if err := CheckProven(cmd, s, keys, changes...); err != nil {
		return nil, err
	}
	order, err := SignOrder(s, keys, cli.Now(cmd), changes...)
	return order, cli.Advise(err, cli.On(governance.ErrChangedTwice, cli.ExitFailed,
		"submit the outbox and fetch a new snapshot first; or delete the outbox, and sign everything again"))
}

// CheckProven refuses changes that build on what the authority has not signed.
func CheckProven(cmd *cobra.Command, s governance.Snapshot, keys *keyring.Keyring, changes ...ledger.FactChange) error {
	if err := s.Proven(gm.Emmansun(), OwnKeys(cmd, keys, s), changes); err != nil {
		return cli.Hint(err,
			"take a new snapshot from another department's node, and check that the keyring is the sharing authority's")
	}
	return nil
}
