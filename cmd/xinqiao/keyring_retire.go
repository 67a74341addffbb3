package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
)

func newKeyringRetire() *cobra.Command {
	var f keyringFlags
	var name string
	cmd := keyringVerb(&cobra.Command{
		Use:   "retire --keyring FILE --key KEY",
		Short: "Destroy a private key that is no longer needed",
		Long: `Permanently destroy a private signing or encryption key. Data encrypted to it can no longer be
decrypted. Give the full key ID from xinqiao keyring show. Existing backups still contain the key.`,
		Example: "  xinqiao keyring retire --keyring minzheng/keys.xq --key 0123456789abcdef0123456789abcdef",
	}, &f)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		k, err := f.open(gm.Emmansun())
		if err != nil {
			return err
		}
		defer k.Close()
		key, err := named(k, name)
		if err != nil {
			return usageError(cmd, err)
		}
		if err := k.Retire(key.Public); err != nil {
			return keyringError(err)
		}
		notef(cmd, "retired the %s key %s\n"+
			"next: destroy backups that contain it; run `xinqiao renew` or restart to unload it from a node or agent\n", key.Kind, key.ID)
		return done(cmd, map[string]string{"retired": key.ID.String(), "kind": key.Kind.String()})
	}
	offerOutput(cmd)
	requiredString(cmd, &name, "key", "key ID, all 32 digits")
	return cmd
}

// named returns the SM2 key with exactly this name.
func named(k *keyring.Keyring, name string) (keyring.Key, error) {
	for _, key := range k.Keys() {
		if key.ID.String() != name {
			continue
		}
		if key.Public.IsZero() {
			return key, fmt.Errorf("cannot retire %s: it is a master key of kind %q, and stored data depends on it",
				name, key.Kind)
		}
		return key, nil
	}
	return keyring.Key{}, fmt.Errorf("%w: %s", keyring.ErrNoKey, name)
}
