package demo

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/policy/rule"
)

// Site's people each have a keyring in a directory with the name of their role, which at a
// real department lies on a machine of its own. The first two sign the rules, the third
// reads the ledger.
var administering = [...]exchange.AdminRole{exchange.OwnerAdmin, exchange.SecurityAdmin, exchange.AuditAdmin,
	exchange.SystemAdmin}

// keysOf opens the keyring of one of them.
func (s Site) keysOf(role exchange.AdminRole) (*keyring.Keyring, error) {
	return openKeys(filepath.Join(filepath.Dir(s.Config), string(role)))
}

func openKeys(dir string) (*keyring.Keyring, error) {
	passphrase, err := os.ReadFile(filepath.Join(dir, "passphrase"))
	if err != nil {
		return nil, err
	}
	return keyring.Open(filepath.Join(dir, "keys.xq"), passphrase, gm.Emmansun())
}

// LogIn returns a one-time link to the site's console, as xinqiao login does.
func (s Site) LogIn(ctx context.Context, c *http.Client, role exchange.AdminRole) (string, error) {
	keys, err := s.keysOf(role)
	if err != nil {
		return "", err
	}
	link, err := node.LogIn(ctx, c, s.URL, keys)
	return link, errors.Join(err, keys.Close())
}

// Suspend takes people off the site's roster, as xinqiao roster suspend does from afar.
func (s Site) Suspend(ctx context.Context, c *http.Client, role exchange.AdminRole, who admin.Suspension) ([]exchange.Operator, error) {
	keys, err := s.keysOf(role)
	if err != nil {
		return nil, err
	}
	gone, err := node.SuspendBy(ctx, c, s.URL, keys, who)
	return gone, errors.Join(err, keys.Close())
}

// administrators makes the keys of a site's people.
func (f *bootstrapper) administrators(dir string) (list []exchange.Administrator, err error) {
	for _, role := range administering {
		keys, err := f.newKeys(filepath.Join(dir, string(role)))
		if err != nil {
			return nil, err
		}
		list = append(list, exchange.Administrator{ID: string(role), Role: role, Key: rule.AdminKey(keys.SignPublic())})
		if err := keys.Close(); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// SignRules has the owner and the security administrator sign what has changed in the
// site's rules, one after the other, as xinqiao policy sign --bring-back does.
func (s Site) SignRules(snapshot governance.Snapshot, now time.Time) error {
	return s.sign(func(keys *keyring.Keyring) error {
		list, err := governance.Signings(gm.Emmansun(), s.Dept, filepath.Join(filepath.Dir(s.Config), "rules"), snapshot, now, now.Add(year))
		for i := range list {
			list[i].ConfirmRevived()
			err = errors.Join(err, list[i].Sign(keys))
		}
		return err
	})
}

// SignRoster has them sign who may ask, as xinqiao roster sign --bring-back does; nil operators are those
// of the site's configuration.
func (s Site) SignRoster(operators []host.Operator, snapshot governance.Snapshot, now time.Time) error {
	c, err := host.Load(s.Config)
	if err != nil {
		return err
	}
	if operators != nil {
		c.Operators = operators
	}
	return s.sign(func(keys *keyring.Keyring) error {
		next, err := host.NextRoster(gm.Emmansun(), c, snapshot, now, now.Add(year))
		if err != nil || next == nil {
			return err
		}
		next.ConfirmRevived()
		return next.Sign(keys)
	})
}

// sign opens the keys of the two who sign, one after the other.
func (s Site) sign(do func(*keyring.Keyring) error) error {
	for _, role := range administering[:2] {
		keys, err := s.keysOf(role)
		if err != nil {
			return err
		}
		if err := errors.Join(do(keys), keys.Close()); err != nil {
			return err
		}
	}
	return nil
}
