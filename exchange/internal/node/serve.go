package node

import (
	"cmp"
	"context"
	"errors"
	"time"

	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/standby"
)

// Serve runs a node until ctx ends or the node fails. Unlike Start, it also runs either host of a pair: when the host's
// role changes, it reads the configuration file again and reopens the node.
//
// Each time the node has started, Serve calls started with the function that reloads it. It calls the result before the
// node stops.
func Serve(ctx context.Context, cfg host.Config, o host.Options,
	started func(reload func(context.Context)) (stop func())) error {
	waited := false
	for role := (&standby.RoleChange{}); ; {
		n, err := start(ctx, cfg, o, *role)
		if role.Mode == host.Passive && errors.Is(err, keyring.ErrUnavailable) { // it may have yielded for that
			if !waited {
				o.Log.Warn("this host waits for its keys", "err", err)
			}
			waited = true
			host.Sleep(ctx, 3*time.Second)
			if ctx.Err() != nil {
				return nil
			}
			continue
		}
		if err != nil {
			return err
		}
		waited = false
		stopReloading := started(n.Reload)
		select {
		case <-ctx.Done():
		case err = <-n.Fatal():
		}
		stopReloading()
		if !errors.As(err, &role) {
			if err != nil {
				o.Log.Error("the node must stop", "err", err)
			}
			return cmp.Or(err, n.stopWithin(15*time.Second)) // after a fatal error, stopping fails for the same reason
		}
		// Callers that are still connected, such as a frozen host, must not delay the change.
		if err := n.stopWithin(2 * time.Second); err != nil && !errors.Is(err, context.DeadlineExceeded) {
			return err
		}
		if cfg, err = host.Load(host.ConfigFile(cfg)); err != nil || ctx.Err() != nil {
			return err
		}
	}
}

func (n *Node) stopWithin(limit time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	return n.Stop(ctx)
}
