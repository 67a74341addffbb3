package operate

import (
	"cmp"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/localnode"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/node/renew"
)

// A keyState says whether a key is in use.
type keyState int

const (
	keyUnknown keyState = iota
	keyActive
	keyHeld
)

func (s keyState) String() string { return [...]string{"unknown", "active", "held"}[s] }

// keyUse says which signing and encryption keys of a keyring are in use. The keyring does not record that: a node uses
// the keys of the certificates that its configuration names, and of those that the ledger has for it.
type keyUse struct {
	keys []keyring.Key
	// certified has the keys in use, each with the file of its certificate or of the node's configuration.
	certified map[keyring.ID]string
	// ledgerRead is set if the certificates on the ledger were among those considered.
	ledgerRead bool
	// authority is set for the sharing authority's keyring. Nobody can replace a key that it loses.
	authority bool
	// renewalPending is set if a snapshot shows that the ledger does not have the authority's current certificates.
	renewalPending bool
	// requested has the keys of the node's open request for new certificates.
	requested []gm.PublicKey
}

// addKeyUseFlags adds the flags with which findKeyUse can be pointed to the certificates.
func addKeyUseFlags(cmd *cobra.Command) (certs *[]string) {
	cmd.Flags().String("config", "", "configuration file of the node that uses the keyring, if it is not found")
	cmd.Flags().String("standing", "", "for the sharing authority: a current snapshot (xinqiao member list -o json)")
	return cmd.Flags().StringArray("cert", nil, "current department certificate, PEM; repeatable")
}

// findKeyUse looks for certificates of a keyring's keys: the given files, those of the node that uses the keyring, or
// else those beside the keyring. Looking in a wrong place is harmless, because other keys' certificates never match.
func findKeyUse(cmd *cobra.Command, k *keyring.Keyring, path string, certs []string) (keyUse, error) {
	use := keyUse{keys: k.Keys(), certified: map[keyring.ID]string{}}
	for _, file := range certs {
		if err := use.addCertificate(file); err != nil {
			return use, err
		}
	}
	if config := cli.ConfigPath(cmd); config != "" {
		return use, use.addNode(cmd, config)
	}
	dir := filepath.Dir(path)
	for _, config := range []string{filepath.Join(dir, "node.yaml"), os.Getenv("XINQIAO_CONFIG"),
		cli.PackagedConfig(cmd)} {
		if use.addNode(cmd, config) == nil {
			return use, nil
		}
	}
	for _, name := range []string{"sign.pem", "enc.pem"} {
		_ = use.addCertificate(filepath.Join(dir, name)) // without them, the state is unknown
	}
	if cli.Flag(cmd, "standing") != "" {
		return use, use.addSnapshot(cmd)
	}
	return use, nil
}

// addSnapshot adds the sharing authority's signing key on the ledger. A snapshot does not name the encryption key, so
// it settles the question only when the ledger has the certificates that were found.
func (u *keyUse) addSnapshot(cmd *cobra.Command) error {
	s, err := snapshot.Read(cmd)
	if err != nil {
		return err
	}
	known := len(u.certified)
	inForce, ok := s.Authority()
	if !ok || !u.add(hex.EncodeToString(inForce.Key.Bytes()), cli.Flag(cmd, "standing")) {
		return errors.New("the keyring lacks the key of the authority's certificate in the ledger")
	}
	u.authority = true
	u.renewalPending = len(u.certified) != known
	u.ledgerRead = !u.renewalPending
	return nil
}

func (u *keyUse) addCertificate(path string) error {
	der, err := fileio.ReadCertificate(path)
	if err != nil {
		return err
	}
	who, err := cert.Inspect(der)
	if err != nil {
		return exchange.Errorf("%s: %w", path, err)
	}
	if !u.add(hex.EncodeToString(who.Key.Bytes()), path) {
		return exchange.Errorf("the key of the certificate %s is not in this keyring: %w", path, keyring.ErrNoKey)
	}
	u.authority = u.authority || who.Dept == string(exchange.Authority)
	return nil
}

// addNode fails unless the node of a configuration file uses the keyring.
func (u *keyUse) addNode(cmd *cobra.Command, config string) error {
	cfg, err := cli.LoadNode(config)
	if err != nil {
		return err
	}
	signErr := u.addCertificate(cfg.SignCert)
	encErr := u.addCertificate(cfg.EncCert)
	if signErr != nil && encErr != nil {
		return signErr
	}
	if !slices.ContainsFunc(u.keys, u.hasSibling) {
		return nil
	}
	if p, _ := renew.Read(cfg); p != nil { // doctor reports a damaged file
		u.requested = []gm.PublicKey{p.Request.Sign.Key, p.Request.Enc.Key}
	}
	// Between the installation of new certificates and xinqiao renew, the old keys are still in force.
	inForce, err := maintain.KeysInForce(cmd.Context(), cfg, localnode.Stopped(cmd.Context()))
	u.ledgerRead = err == nil && len(inForce) > 0
	for _, public := range inForce {
		u.add(public, config)
	}
	return nil
}

func (u *keyUse) add(public, source string) (found bool) {
	for _, key := range u.keys {
		if !key.Public.IsZero() && hex.EncodeToString(key.Public.Bytes()) == public {
			u.certified[key.ID] = cmp.Or(u.certified[key.ID], source)
			return true
		}
	}
	return false
}

// hasSibling reports whether key is one of several signing or encryption keys.
func (u keyUse) hasSibling(key keyring.Key) bool {
	sibling := func(other keyring.Key) bool { return other.Kind == key.Kind && other.ID != key.ID }
	return !key.Public.IsZero() && slices.ContainsFunc(u.keys, sibling)
}

// state is for a signing or encryption key. One that is older than a certified key may still be in force on the ledger.
func (u keyUse) state(key keyring.Key) keyState {
	if u.certified[key.ID] != "" || !u.hasSibling(key) {
		return keyActive
	}
	for _, other := range slices.Backward(u.keys) {
		if other.Kind == key.Kind && u.certified[other.ID] != "" {
			if u.ledgerRead || u.position(key) > u.position(other) {
				return keyHeld
			}
			break
		}
	}
	return keyUnknown
}

func (u keyUse) position(key keyring.Key) int {
	return slices.IndexFunc(u.keys, func(other keyring.Key) bool { return other.ID == key.ID })
}

// anyCertified reports whether a certificate was found for a key of this kind.
func (u keyUse) anyCertified(kind keyring.Kind) bool {
	certified := func(key keyring.Key) bool { return key.Kind == kind && u.certified[key.ID] != "" }
	return slices.ContainsFunc(u.keys, certified)
}

// newest reports whether no key of its kind was added after key.
func (u keyUse) newest(key keyring.Key) bool {
	later := u.keys[u.position(key)+1:]
	return !slices.ContainsFunc(later, func(other keyring.Key) bool { return other.Kind == key.Kind })
}
