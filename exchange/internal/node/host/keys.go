package host

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
)

// agentPrefix marks a keyring that another process holds.
const agentPrefix = "unix:"

// AgentSocket returns the agent's socket, if the configured keyring is one.
func AgentSocket(name string) (path string, ok bool) { return strings.CutPrefix(name, agentPrefix) }

// OpenKeyring opens the file that the configuration names, or connects to the
// agent that holds it; then this process never has the keys, nor the passphrase.
func OpenKeyring(c Config, engine gm.Engine) (*keyring.Keyring, error) {
	socket, ok := AgentSocket(c.Keyring)
	if ok {
		device, err := keyring.Dial(socket)
		if err != nil {
			return nil, fmt.Errorf("reach the keyring agent: %w", err)
		}
		return keyring.New(engine, keyDevice{device})
	}
	if info, err := os.Stat(c.Keyring); err == nil && info.Mode().IsRegular() && info.Size() == 0 {
		return nil, fmt.Errorf("%s: %w: %w", filepath.Base(c.Keyring), keyring.ErrDamaged, errEmptyFile)
	}
	passphrase, err := c.Passphrase()
	if err != nil {
		return nil, err
	}
	defer clear(passphrase)
	return keyring.Open(c.Keyring, passphrase, engine)
}

// OpenCertified is OpenKeyring for a keyring that has to sign with the key of a department's certificate (DER).
func OpenCertified(c Config, engine gm.Engine, signCert []byte) (*keyring.Keyring, error) {
	id, err := cert.Inspect(signCert)
	if err != nil {
		return nil, exchange.Errorf("the department has no signing certificate: see xinqiao member list")
	}
	keys, err := OpenKeyring(c, engine)
	if err != nil {
		return nil, err
	}
	if keys.Use(id.Key, keys.EncPublic()) != nil {
		return nil, errors.Join(exchange.Errorf("the keyring lacks the key of the signing certificate of %s", id.Dept),
			keys.Close())
	}
	return keys, nil
}

// relativeKeyring makes a configured keyring relative to the configuration.
func relativeKeyring(base, name string) string {
	if socket, ok := AgentSocket(name); ok {
		return agentPrefix + relative(base, socket)
	}
	return relative(base, name)
}

func relative(base, path string) string {
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(base, path)
}

// keyDevice says what it means to the exchange when whatever holds the keys does
// not answer: nothing was signed or opened, so nothing is released.
type keyDevice struct{ keyring.Device }

func withoutKeys(err error) error {
	if !errors.Is(err, keyring.ErrUnavailable) {
		return err
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeKeys, Op: "node.keys",
		Msg:  "this node's keys are not available; nothing was released",
		Hint: "retry later with the same idempotency key", Err: err}
}

func (d keyDevice) Keys() ([]keyring.Key, error) {
	keys, err := d.Device.Keys()
	return keys, withoutKeys(err)
}

func (d keyDevice) Sign(id keyring.ID, use keyring.Use, msg []byte) (gm.Signature, error) {
	sig, err := d.Device.Sign(id, use, msg)
	return sig, withoutKeys(err)
}

func (d keyDevice) Decrypt(id keyring.ID, ciphertext []byte) ([]byte, error) {
	plain, err := d.Device.Decrypt(id, ciphertext)
	return plain, withoutKeys(err)
}

func (d keyDevice) MAC(id keyring.ID, input []byte) (gm.Digest, error) {
	digest, err := d.Device.MAC(id, input)
	return digest, withoutKeys(err)
}

// Close closes the device below.
func (d keyDevice) Close() error {
	if c, ok := d.Device.(interface{ Close() error }); ok {
		return c.Close()
	}
	return nil
}

// probeDomain separates the signature with which ProbeKeys tests the key agent.
const probeDomain = "xinqiao/key-probe/v1"

// ProbeKeys has the key agent, if there is one, make a signature. CheckKeys reports the result.
func (h *Host) ProbeKeys(ctx context.Context) {
	if _, agent := AgentSocket(h.Config.Keyring); !agent {
		return
	}
	failed := make(chan bool, 1)
	go func() {
		_, err := h.ID.Credentials.Load().SignKey.Sign(probeDomain, nil)
		failed <- err != nil
	}()
	select {
	case down := <-failed:
		h.agentDown.Store(down)
	case <-ctx.Done():
		h.agentDown.Store(true)
	}
}

// AgentDown reports whether the latest ProbeKeys failed.
func (h *Host) AgentDown() bool { return h.agentDown.Load() }

// CheckKeys returns why this node cannot sign or decrypt as the department that the ledger knows, or nil.
func (h *Host) CheckKeys() error {
	if err := h.Ledger.CheckSigner(h.Config.Department); err != nil {
		return err
	}
	if h.agentDown.Load() {
		return errors.New("the key agent or its device does not sign")
	}
	held, _ := h.Ledger.AppliedCerts(h.Config.Department)
	_, key, err := h.ID.SealingKey(held.Enc, h.Clock())
	if err != nil {
		return fmt.Errorf("enc_cert: %w", err)
	}
	if _, ok := h.ID.Keys.DecrypterOf(key); !ok {
		return errors.New("the keyring lacks the key of this department's encryption certificate in the ledger")
	}
	return nil
}

// KeysInForce returns the public keys, in hexadecimal, of this department's certificates on the ledger.
func (h *Host) KeysInForce() (keys []string) {
	held, _ := h.Ledger.AppliedCerts(h.Config.Department)
	for _, der := range [][]byte{held.Sign, held.Enc} {
		if id, err := cert.Inspect(der); err == nil {
			keys = append(keys, hex.EncodeToString(id.Key.Bytes()))
		}
	}
	return keys
}

// Custody asks the key agent, if there is one, where the keys are now.
func (h *Host) Custody(timeout time.Duration) admin.Custody {
	if _, agent := AgentSocket(h.Config.Keyring); !agent {
		return admin.Custody{}
	}
	listed := make(chan []keyring.Key, 1)
	go func() {
		keys, _ := h.ID.Keys.LiveKeys() // the agent logs its failures
		listed <- keys
	}()
	c, current := admin.Custody{Agent: true}, h.ID.Credentials.Load()
	select {
	case keys := <-listed:
		for _, k := range keys {
			c.SignInDevice = c.SignInDevice || k.InDevice && k.Public == current.Sign.Key
			c.EncInDevice = c.EncInDevice || k.InDevice && k.Public == current.Enc.Key
			c.MastersWrapped = c.MastersWrapped || k.Wrapped
		}
	case <-time.After(timeout):
	}
	return c
}
