package maintain

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
)

// Reasons of findings about a department's two hosts.
const (
	ReasonUnpaired    Reason = "unpaired"
	ReasonStandby     Reason = "standby"
	ReasonConfigWrite Reason = "config-write"
)

// CheckConfigWritable returns an error if this process could not store the other host's configuration.
func CheckConfigWritable(c host.Config) error {
	f, err := os.CreateTemp(filepath.Dir(host.ConfigFile(c)), ".doctor-*")
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// pairing reports on both hosts. An unpaired active host still serves, so there it only warns.
func (d *doctor) pairing(s admin.PairStatus) {
	if s.This.UpgradeMode {
		d.addMessage("standby", FindingWarn, ReasonUpgradeMode, s.This.ProblemKey)
		return
	}
	switch value := fmt.Sprintf("host %d, %s", s.This.Host, s.This.State); {
	case s.Redundant():
		d.add("standby", FindingOK, "", value)
	case s.This.State == admin.HostActive:
		d.add("standby", FindingWarn, ReasonUnpaired, value)
	default:
		d.add("standby", FindingFail, ReasonUnpaired, value)
	}
	for i, h := range s.Hosts() {
		if h.Problem != "" && (i == 0 || h.Problem != s.This.Problem) {
			d.add(fmt.Sprintf("host %d", h.Host), FindingWarn, ReasonStandby, h.Problem)
		}
	}
}

// atActiveHosts returns the members with Peer set to their active host's address. A stopped node may have missed a
// takeover, so it takes the other host if only that one listens.
func (d *doctor) atActiveHosts(ctx context.Context, members map[exchange.Dept]ledger.Member,
) map[exchange.Dept]ledger.Member {
	located := map[exchange.Dept]ledger.Member{}
	for dept, m := range members {
		if other := m.Standby.Peer; other != "" {
			if d.activePeers[dept] == other {
				m.Peer, other = other, m.Peer
			}
			if !d.runs && !listening(ctx, m.Peer) && listening(ctx, other) {
				m.Peer = other
			}
		}
		located[dept] = m
	}
	return located
}
