package trial

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/standby"
	"xinqiao/exchange/testkit/loopback"
)

// SecondHost names the holder's second host. Trial's methods accept it like a department.
const SecondHost = Holder + "-2"

const takeoverWithin = 45 * time.Second

// HasStandby reports whether the holder has two hosts.
func (t Trial) HasStandby() bool {
	_, err := os.Stat(t.Config(SecondHost))
	return err == nil
}

// Hosts returns the departments and, if there is one, SecondHost.
func (t Trial) Hosts() []exchange.Dept {
	if t.HasStandby() {
		return []exchange.Dept{Holder, SecondHost, Requester, Witness}
	}
	return Departments()
}

// AddStandby gives the holder of a running trial a second host, and starts it.
func (t Trial) AddStandby(ctx context.Context, exe string) error {
	ports, err := loopback.ClaimLasting(4)
	if err != nil {
		return err
	}
	defer ports.Close()
	at := host.Listen{Raft: ports.Addrs[0], Peer: ports.Addrs[1], Web: ports.Addrs[2], Portal: ports.Addrs[3]}
	if err := t.Order(ctx, "member", "set", string(Holder),
		"--standby-raft", at.Raft, "--standby-peer", at.Peer); err != nil {
		return err
	}
	if _, err := standby.Seed(t.Config(Holder), t.Path(string(SecondHost)), host.Local{Listen: at}); err != nil {
		return err
	}
	// Exports are not replicated, so the hosts share one directory.
	exports := filepath.Join(string(Holder), "exports")
	if err := errors.Join(os.MkdirAll(t.Path(exports), 0o700),
		os.Symlink(filepath.Join("..", exports), t.Path(string(SecondHost), "exports"))); err != nil {
		return err
	}
	return t.Start(ctx, exe)
}

// ActiveHolder returns the holder's host that serves, and waits for one during a takeover.
func (t Trial) ActiveHolder(ctx context.Context) (active exchange.Dept, err error) {
	if !t.HasStandby() {
		return Holder, nil
	} else if !t.runs(ctx, Holder) && !t.runs(ctx, SecondHost) {
		return "", exchange.Errorf("the trial is not running; run xinqiao trial start")
	}
	if poll(ctx, takeoverWithin, func(ctx context.Context) error {
		for _, active = range []exchange.Dept{Holder, SecondHost} {
			if err = t.ready(ctx, active); err == nil {
				break
			}
		}
		return err
	}) != nil {
		return "", exchange.Errorf("neither host of the holder is ready; run xinqiao trial start: %w", err)
	}
	return active, nil
}

// paired returns nil if one of the holder's hosts is ready and the other would take over.
func (t Trial) paired(ctx context.Context) error {
	cfg, err := host.Load(t.Config(Holder))
	if err != nil {
		return err
	}
	switch s, err := admin.StandbyStatus().Call(ctx, admin.NewClient(cfg.Data), admin.None{}); {
	case err != nil:
		return err
	case s.This.State == admin.HostStandby:
		return t.ready(ctx, SecondHost)
	case s.Other != nil && s.Other.State == admin.HostStandby:
		return t.ready(ctx, Holder)
	}
	return fmt.Errorf("its hosts are not paired; see xinqiao standby status --config %s", t.Config(Holder))
}
