package node

import (
	"cmp"
	"context"
	"errors"
	"time"

	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/node/standby"
)

// Serve runs a node until ctx ends or the node fails. Unlike Start, it also runs either host of a pair: when the host's
// role changes, it reads the configuration file again and reopens the node.
//
// Each time the node has started, Serve calls started with the function that reloads it. It calls the result before the
// node stops.
func Serve(ctx context.Context, cfg Config, o Options, started func(reload func(context.Context)) (stop func())) error {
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

// CreateData creates the data directory of a new node, without which it does not start. It keeps an existing one, and
// fails if the node has lost its own.
func CreateData(ctx context.Context, c Config, o Options) error {
	return maintain.CreateData(ctx, c, o)
}

// NeedsRepair reports whether an error of Serve comes from the node's stored data, so that another start would fail in
// the same way.
func NeedsRepair(err error) bool { return maintain.NeedsRepair(err) }

// FreeSpace returns the bytes that are left where a node writes: on the fuller disk, if it uses two.
func FreeSpace(c Config) (uint64, error) { return host.FreeSpace(c) }

// KeysInForce returns the public keys, in hexadecimal, of the certificates that the ledger has for a running or stopped
// node.
func KeysInForce(ctx context.Context, c Config, o Options) ([]string, error) {
	return maintain.KeysInForce(ctx, c, o)
}

// HostNumber returns which of its department's hosts a configuration is for.
func HostNumber(c Config) int { return int(host.Number(c)) }

// SeedStandby creates dir with the configuration for the other host of the department whose configuration is at path.
// It returns the files that it left out because they are outside the configuration's directory.
func SeedStandby(path, dir string, listen, advertise Listen) (outside []string, err error) {
	return standby.Seed(path, dir, host.Local{Listen: listen, Advertise: advertise})
}
