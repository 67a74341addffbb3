package host

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/channel"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/admin"
	"xinqiao/ledger"
)

// Credentials are the certificates that the configuration names, with their
// keys in the keyring: what this node shows to its peers, and what it puts on the
// ledger when they are newer than those there.
type Credentials struct {
	Pair    ledger.CertPair
	Sign    cert.Identity
	Enc     cert.Identity
	SignKey *keyring.SignKey
	encKey  *keyring.EncKey
}

// readCredentials reads the configured certificates and finds their keys. They
// must be this department's, and of the right uses. They may have expired.
func (id *Identity) readCredentials(c Config, now time.Time) (*Credentials, error) {
	var out Credentials
	var err error
	if out.Pair.Sign, out.Sign, err = id.certificate(c, c.SignCert, cert.Signing, now); err != nil {
		return nil, fmt.Errorf("sign_cert: %w", err)
	}
	if out.Pair.Enc, out.Enc, err = id.certificate(c, c.EncCert, cert.Encryption, now); err != nil {
		return nil, fmt.Errorf("enc_cert: %w", err)
	}
	var ok bool
	if out.SignKey, ok = id.Keys.SignerOf(out.Sign.Key); !ok {
		return nil, fmt.Errorf("sign_cert: %w", ErrNoKey)
	}
	if out.encKey, ok = id.Keys.DecrypterOf(out.Enc.Key); !ok {
		return nil, fmt.Errorf("enc_cert: %w", ErrNoKey)
	}
	return &out, nil
}

// Channel is what the node shows to its peers.
func (c *Credentials) Channel() channel.Credentials {
	return channel.Credentials{SignCert: c.Pair.Sign, EncCert: c.Pair.Enc, Signer: c.SignKey.TLSSigner(),
		Decrypter: c.encKey.TLSDecrypter(), Sign: c.SignKey.Sign}
}

// ErrNotInForce reports that the ledger holds no certificates of this department
// in force: they were withdrawn, and only the authority sets others.
var ErrNotInForce = errors.New(
	"the ledger has no valid certificates for this department: ask the authority to set them")

// renewalChange returns the change that puts certificates in force, or
// nil when they are, or are older than those that are. forget leaves out every
// earlier pair: what rested on them ends, as it must when a key was lost.
func (h *Host) renewalChange(v *ledger.View, creds *Credentials, forget bool) (*ledger.FactChange, error) {
	fact := v.Fact(ledger.FactCert, string(h.Config.Department))
	if fact == nil || !fact.Active {
		return nil, ErrNotInForce
	}
	held, err := ledger.DecodeCerts(fact.Content)
	if err != nil {
		return nil, err
	}
	next := held
	next.Pending = false // this node runs
	if !bytes.Equal(held.Sign, creds.Pair.Sign) || !bytes.Equal(held.Enc, creds.Pair.Enc) {
		if was, err := older(creds, held); was || err != nil {
			h.Log.Warn("the configured certificates are older than those in the ledger: nothing was changed",
				"serial", creds.Sign.Serial)
			return nil, err
		}
		next = held.Renew(creds.Pair)
	}
	if forget {
		next.Earlier = nil
	}
	content := canon.MustMarshal(next)
	if bytes.Equal(content, fact.Content) {
		return nil, nil
	}
	return &ledger.FactChange{Type: ledger.FactCert, Key: string(h.Config.Department), Action: ledger.Set, Replaces: fact.Version, Content: content}, nil
}

// CheckRenewal returns why the ledger would not put a pair of this department's certificates in force, or nil.
func (h *Host) CheckRenewal(pair ledger.CertPair) error {
	held, _ := h.Ledger.AppliedCerts(h.Config.Department)
	if held.Sign == nil {
		return ErrNotInForce
	}
	if bytes.Equal(held.Sign, pair.Sign) {
		return nil
	}
	next, nextErr := cert.Inspect(pair.Sign)
	inForce, err := cert.Inspect(held.Sign)
	if err := cmp.Or(nextErr, err); err != nil {
		return err
	}
	if !next.NotBefore.After(inForce.NotBefore) { // a member that is behind would not admit them
		return errors.New("the certificates were not issued later than those in the ledger: check the CA's clock")
	}
	change := ledger.FactChange{Key: string(h.Config.Department), Content: canon.MustMarshal(held.Renew(pair))}
	return h.checkCerts(h.Config.Department, &change, false)
}

// older reports whether what is configured was in force before what is now: a file
// from a backup must not bring back a key that was replaced.
func older(c *Credentials, held ledger.Certs) (bool, error) {
	if slices.ContainsFunc(held.Earlier, func(p ledger.CertPair) bool {
		return bytes.Equal(p.Sign, c.Pair.Sign) && bytes.Equal(p.Enc, c.Pair.Enc)
	}) {
		return true, nil
	}
	inForce, err := cert.Inspect(held.Sign)
	return err == nil && c.Sign.NotBefore.Before(inForce.NotBefore), err
}

// Renew reads keyring and certificates again, that of HTTPS among them, shows the
// new ones to whoever connects and puts the department's on the ledger, under
// those in force. Exchanges go on meanwhile: what rests on the earlier certificates
// stays, unless forget says that they must not be believed any more. When a file is
// at fault, the node goes on with all that it had; when the ledger does not take the
// change, it shows the new ones already, and Renew may be called again.
func (h *Host) Renew(ctx context.Context, forget bool) (admin.Renewed, error) {
	if err := h.ReloadCredentials(); err != nil {
		return admin.Renewed{}, err
	}
	if err := h.ReplicateFiles(); err != nil {
		return admin.Renewed{}, err
	}
	creds, web := h.ID.Credentials.Load(), h.ID.Web.Load()
	changed, err := h.RecordRenewal(ctx, forget)
	if err != nil {
		return admin.Renewed{}, fmt.Errorf("put the certificates on the ledger: %w", err)
	}
	h.Log.Info("certificates read again", "serial", creds.Sign.Serial, "changed", changed, "forget", forget)
	return admin.Renewed{Serial: creds.Sign.Serial, Until: creds.Sign.NotAfter, Web: web.Leaf.NotAfter,
		Changed: changed}, nil
}

// ReloadCredentials is Renew without the ledger.
func (h *Host) ReloadCredentials() error {
	h.CredentialFiles.Lock()
	defer h.CredentialFiles.Unlock()
	if err := h.ID.Keys.Reload(); err != nil {
		return fmt.Errorf("reload the keyring: %w", err)
	}
	creds, err := h.ID.readCredentials(h.Config, h.Clock())
	if err != nil {
		return err
	}
	web, err := ReadWebCertificate(h.Config)
	if err != nil {
		return err
	}
	// One that has expired while in use must not keep the standby from receiving the keys for its renewal.
	if h.Clock().After(web.Leaf.NotAfter) && !web.Leaf.Equal(h.ID.Web.Load().Leaf) {
		return fmt.Errorf("web certificate: expired at %s",
			web.Leaf.NotAfter.UTC().Format(time.RFC3339))
	}
	if err := h.Endpoint.Reload(creds.Channel()); err != nil {
		return err
	}
	h.ID.use(creds)
	h.ID.Web.Store(web)
	return nil
}

// RecordRenewal puts the configured certificates in force, unless they are, or are older than those that are.
func (h *Host) RecordRenewal(ctx context.Context, forget bool) (changed bool, err error) {
	return h.record(ctx, h.ID.Credentials.Load(), forget)
}

// RecordNext is RecordRenewal for certificates that the node does not show yet. The keyring must have their keys.
func (h *Host) RecordNext(ctx context.Context, pair ledger.CertPair) error {
	sign, err := cert.Inspect(pair.Sign)
	if err != nil {
		return err
	}
	h.ID.Own.add(pair) // the node signs with them from the moment that the ledger has them
	_, err = h.record(ctx, &Credentials{Pair: pair, Sign: sign}, false)
	return err
}

func (h *Host) record(ctx context.Context, creds *Credentials, forget bool) (changed bool, err error) {
	h.renewing.Lock()
	defer h.renewing.Unlock()
	var change *ledger.FactChange
	err = h.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		change, err = h.renewalChange(v, creds, forget)
		return err
	})
	if err != nil || change == nil {
		return false, err
	}
	if err := h.checkCerts(h.Config.Department, change, false); err != nil { // the leader would refuse it
		return false, err
	}
	return true, h.AppendFact(ctx, change)
}

// use makes the certificates those that this node shows and answers for.
func (id *Identity) use(c *Credentials) {
	id.Own.add(c.Pair)
	id.Credentials.Store(c)
}
