package localnode

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"syscall"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/logs"
	"xinqiao/exchange/internal/command/internal/systemd"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/policy/rule"
)

const (
	// checkEvery is how often a waiting node checks whether it can start.
	checkEvery = 2 * time.Second
	// minRoom is the free disk space, in bytes, below which a start cannot succeed for long.
	minRoom = 16 << 20
	// retryDiskAfter is when a node tries a disk again that has not gained room. Its quota or inodes may have been
	// full.
	retryDiskAfter = 30 * time.Second
)

// An obstacle keeps a node from running, and goes away without any change to the node.
type obstacle struct {
	message string
	gone    func() bool // whether another start is worth trying
}

// ServeWithKeys is Serve, but waits while the node's keys are unavailable.
func ServeWithKeys(ctx context.Context, path string) error {
	keysOnly := func(_ host.Config, err error) *obstacle { return keysObstacle(err) }
	return servePatiently(ctx, path, cli.ExitFailed, keysOnly)
}

// Supervised is Serve for a supervisor that restarts it. It waits for the node's keys, its addresses and disk space.
// The exit code tells the failures that no restart can repair from the others.
func Supervised(ctx context.Context, path string) error {
	err := servePatiently(ctx, path, systemd.ExitConfig, anyObstacle)
	switch {
	case maintain.NeedsRepair(err):
		return cli.Exit(systemd.ExitData, err)
	case hasInvalidFile(err):
		return cli.Exit(systemd.ExitConfig, err)
	}
	return err
}

// hasInvalidFile recognises a keyring, certificate, catalogue or rule that a person has to correct. A file that is
// missing or expired does not count: its volume may be mounted late, and the clock may not be set yet.
func hasInvalidFile(err error) bool {
	causes := []error{keyring.ErrPassphrase, keyring.ErrPermissions, keyring.ErrDamaged, cert.ErrFile, cert.ErrProfile,
		cert.ErrForeign}
	return errors.As(err, new(*rule.Error)) ||
		slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
}

func servePatiently(ctx context.Context, path string, invalid int, find func(host.Config, error) *obstacle) error {
	wait := systemd.Wait{Log: logs.New(ctx, slog.LevelInfo)}
	for {
		cfg, err := serve(ctx, path, invalid)
		if err == nil {
			return nil
		}
		found := find(cfg, err)
		if found == nil {
			return err
		}
		for gone := false; !gone; gone = found.gone() {
			wait.Report(ctx, slog.LevelWarn, found.message, err)
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(checkEvery):
			}
		}
	}
}

func anyObstacle(cfg host.Config, err error) *obstacle {
	if maintain.StorageReason(err) == maintain.ReasonSpace {
		return diskObstacle(func() (uint64, error) { return host.FreeSpace(cfg) }, time.Now)
	}
	if found := addressObstacle(err); found != nil {
		return found
	}
	return keysObstacle(err)
}

// keysObstacle starts the node again and again. That cannot lock a device: the agent does not repeat a rejected PIN.
func keysObstacle(err error) *obstacle {
	if !errors.Is(err, keyring.ErrUnavailable) {
		return nil
	}
	return &obstacle{"this host waits for its keys", func() bool { return true }}
}

// addressObstacle recognises an address that no interface has yet, and a name that does not resolve yet.
func addressObstacle(err error) *obstacle {
	failed, ok := errors.AsType[*net.OpError](err)
	if !ok || failed.Op != "listen" {
		return nil
	}
	var host string
	if lookup, ok := errors.AsType[*net.DNSError](failed); ok {
		host = lookup.Name
	} else if errors.Is(failed, syscall.EADDRNOTAVAIL) {
		host, _, _ = net.SplitHostPort(failed.Addr.String())
	} else {
		return nil
	}
	return &obstacle{"this host waits for its network address", func() bool {
		l, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
		return err == nil && l.Close() == nil
	}}
}

// diskObstacle keeps the node out of the cluster while its disk is full. It could start, because its files have some
// room of their own, but would fail again at once, and each failure of a leader costs an election.
func diskObstacle(freeSpace func() (uint64, error), clock func() time.Time) *obstacle {
	failedAt := clock()
	failedWith, _ := freeSpace()
	return &obstacle{"the disk is full; this host waits for free space", func() bool {
		free, err := freeSpace()
		if err == nil && free >= failedWith+minRoom {
			return true
		}
		return (err != nil || free >= minRoom) && clock().Sub(failedAt) >= retryDiskAfter
	}}
}
