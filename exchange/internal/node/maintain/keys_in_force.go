package maintain

import (
	"context"
	"errors"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
)

// KeysInForce returns the public keys, in hexadecimal, of the certificates that the ledger has for the node of a
// configuration. The node may run or not.
func KeysInForce(ctx context.Context, c host.Config, o host.Options) (keys []string, err error) {
	unlock, err := host.Lock(ctx, c, o.Log)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if c.Runs() {
		unlock()
		s, err := admin.Status().Call(ctx, admin.NewClient(c.Data), admin.None{})
		return s.KeysInForce, err
	}
	if err := requireLedger(c); err != nil {
		return nil, err
	}
	h := host.New(c, o)
	h.ReadOnly = true
	defer func() { err = errors.Join(err, h.Close(context.WithoutCancel(ctx))) }()
	for _, open := range []func() error{h.OpenIdentity, h.OpenStore, h.OpenLedger} {
		if err := open(); err != nil {
			return nil, err
		}
	}
	return h.KeysInForce(), nil
}
