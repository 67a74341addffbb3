package maintain

import (
	"errors"
	"os"
	"slices"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
)

// keepNewerKeyring replaces the backup's keyring with the one that opened the backup, if that is a later state of it.
// A keyring that was in place and is not the backup's is left alone.
func (s *restoring) keepNewerKeyring(r RestoreRequest) error {
	c := s.host.Config
	_, agent := host.AgentSocket(c.Keyring)
	if agent || r.Keyring == "" || s.drill || slices.Contains(s.Differs, "keyring") {
		return nil
	}
	newer := false
	if restored, err := host.OpenKeyring(c, gm.Emmansun()); err == nil {
		defer restored.Close()
		newer = succeeds(r.KeyringKeys, restored.Keys())
	} else if errors.Is(err, keyring.ErrPassphrase) { // it was changed after the backup, or is wrong
		c.Keyring = r.Keyring
		if named, err := host.OpenKeyring(c, gm.Emmansun()); err == nil {
			defer named.Close()
			newer = true
		}
	}
	if !newer {
		return nil // OpenIdentity reports a keyring that does not open
	}
	content, err := os.ReadFile(r.Keyring)
	if err != nil {
		return err
	}
	s.Updated = append(s.Updated, "keyring")
	return host.PlaceFile(s.host.Config.Keyring, content)
}

// succeeds reports whether next results from adding newer keys to earlier, or from retiring keys that have successors.
func succeeds(next, earlier []keyring.Key) bool {
	in := func(list []keyring.Key, k keyring.Key) bool {
		return slices.ContainsFunc(list, func(o keyring.Key) bool { return o.ID == k.ID })
	}
	retired := func(list []keyring.Key, k keyring.Key) bool {
		return !k.Public.IsZero() &&
			slices.ContainsFunc(list, func(o keyring.Key) bool { return o.Kind == k.Kind && o.Made.After(k.Made) })
	}
	lost := slices.ContainsFunc(earlier, func(k keyring.Key) bool { return !in(next, k) && !retired(next, k) })
	added := slices.ContainsFunc(next, func(k keyring.Key) bool { return !in(earlier, k) && !retired(earlier, k) })
	return !lost && (added || len(next) < len(earlier))
}

// useCertificates replaces the configured certificates with the ledger's, if those are newer.
func (s *restoring) useCertificates() error {
	f := s.newest[ledger.FactCert]
	if f == nil {
		return nil
	}
	held, err := ledger.DecodeCerts(f.Content)
	if err != nil {
		return err
	}
	if newer, err := s.host.ID.Superseded(held); !newer || err != nil || s.drill {
		return err
	}
	s.Updated = append(s.Updated, "sign_cert", "enc_cert")
	if err := host.PlaceFile(s.host.Config.EncCert, cert.EncodePEM(held.Enc)); err != nil {
		return err
	}
	return host.PlaceFile(s.host.Config.SignCert, cert.EncodePEM(held.Sign)) // last: a rerun goes by its date
}
