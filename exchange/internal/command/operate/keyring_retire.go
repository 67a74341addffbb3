package operate

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
)

func newKeyringRetire() *cobra.Command {
	var f keystore.Flags
	var name string
	var accept bool
	cmd := keystore.DeviceCommand(&cobra.Command{
		Use:   "retire --keyring FILE --key-id KEY",
		Short: "Destroy a private key that is no longer needed",
		Long: `Permanently destroy a private signing or encryption key. Give the full key ID from xinqiao keyring
show. The command refuses a key that is in use. If stored data may still need the key, it says what
would be lost, and goes on only if you confirm on a terminal or give --accept-loss. Existing backups
still contain the key.`,
		Example: "  xinqiao keyring retire --keyring minzheng/keys.xq --key-id 0123456789abcdef0123456789abcdef",
	}, &f)
	certs := addKeyUseFlags(cmd)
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
		use, err := findKeyUse(cmd, k, f.Keyring, *certs)
		if err != nil {
			return err
		}
		if err := checkUnused(use, key); err != nil {
			return err
		}
		if err := confirmLosses(cmd, losses(cmd, use, key), accept); err != nil {
			return err
		}
		if err := k.Retire(key.Public); err != nil {
			return keystore.Advise(err)
		}
		cli.Notef(cmd, "retired the %s key %s\n"+
			"next: run `xinqiao renew` or restart to unload it from a node or agent; "+
			"existing backups still contain it\n", key.Kind, key.ID)
		return cli.ShowJSON(cmd, map[string]string{"retired": key.ID.String(), "kind": key.Kind.String()})
	}
	cli.OutputFlag(cmd)
	cmd.Flags().BoolVar(&accept, "accept-loss", false, "destroy the key without asking, even if stored data needs it")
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
			return key, exchange.Errorf("cannot retire %s: it is a master key of kind %q, and stored data depends on it",
				name, key.Kind)
		}
		return key, nil
	}
	return keyring.Key{}, exchange.Errorf("%w: %s", keyring.ErrNoKey, name)
}

// checkUnused refuses a key that is in use. Without any certificate it refuses the newest, which is in use after a
// rotation.
func checkUnused(use keyUse, key keyring.Key) error {
	switch state := use.state(key); {
	case !use.hasSibling(key):
		return keystore.Advise(exchange.Errorf("cannot retire %s: %w", key.ID, keyring.ErrLast))
	case state == keyActive:
		err := exchange.Errorf("cannot retire %s: the key is in use, according to %s", key.ID, use.certified[key.ID])
		return cli.Hint(err,
			"first install the certificate of another key, and run xinqiao renew; see xinqiao manual operate/keys")
	case slices.Contains(use.requested, key.Public):
		err := exchange.Errorf("cannot retire %s: the open request asks for a certificate of this key", key.ID)
		return cli.Hint(err, "first replace the request with xinqiao renew --request --anew")
	case use.renewalPending:
		err := exchange.Errorf("cannot retire %s: the ledger may still need this key of the sharing authority", key.ID)
		return cli.Hint(err,
			"once the renewal is submitted, give a new snapshot (xinqiao member list -o json) with --standing")
	case state == keyUnknown && use.newest(key):
		return cli.Hint(exchange.Errorf("cannot retire %s: it is the newest key of its kind, and may be in use",
			key.ID),
			"to show that it is not, give the node's configuration with --config, or the certificates with --cert")
	}
	return nil
}

// losses describes what may stop working without a key that is not known to be in use.
func losses(cmd *cobra.Command, use keyUse, key keyring.Key) (list []string) {
	if !use.ledgerRead {
		list = append(list, cli.Sprintf(cmd, "The ledger could not be checked. If it still has a certificate for this "+
			"key, the key's owner can no longer sign or decrypt."))
	}
	if use.authority && !use.ledgerRead {
		list = append(list, cli.Sprintf(cmd, "Nobody can replace a key that the sharing authority loses. To check "+
			"that its renewal is in the ledger, give a new snapshot (xinqiao member list -o json) with --standing."))
	}
	if key.Kind == keyring.KindEnc {
		list = append(list, cli.Sprintf(cmd, "Whatever was encrypted to this key can never be opened with this "+
			"keyring again: the responses, the details of accesses and the backups from the time when it was in use."))
	}
	return list
}

// confirmLosses prints the losses. Unless a flag has accepted them, a person must do so on a terminal.
func confirmLosses(cmd *cobra.Command, losses []string, accepted bool) error {
	for _, loss := range losses {
		cli.Notef(cmd, "warning: %s\n", loss)
	}
	if len(losses) == 0 || accepted {
		return nil
	}
	ask := cli.TerminalPrompt(cmd)
	if ask == nil {
		return cli.Hint(errors.New("the key was not destroyed, because nobody has confirmed the loss"),
			"run the command on a terminal, or add --accept-loss")
	}
	answer, err := ask(cli.Sprintf(cmd, "Destroy the key? Type yes to go on."))
	if err == nil && !strings.EqualFold(strings.TrimSpace(answer), "yes") {
		return errors.New("cancelled; nothing was written")
	}
	return err
}
