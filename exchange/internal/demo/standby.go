package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/standby"
	"xinqiao/exchange/testkit/loopback"
	"xinqiao/ledger"
)

// AddStandby gives a department whose node runs a second host, and does not start it. The returned site's Dept is the
// department's with "-2"; Network.Site and the methods of a Cluster accept that name.
func (n *Network) AddStandby(ctx context.Context, dept exchange.Dept) (Site, error) {
	ports, err := loopback.Claim(4)
	if err != nil {
		return Site{}, err
	}
	first := n.Site(dept)
	second := first
	at := host.Listen{Raft: ports.Addrs[0], Peer: ports.Addrs[1], Web: ports.Addrs[2], Portal: ports.Addrs[3]}
	second.Dept, second.URL = dept+"-2", "https://"+at.Web
	second.Config = filepath.Join(n.Dir, string(second.Dept), "node.yaml")
	n.standbys, n.ports = append(n.standbys, second), append(n.ports, ports)
	if _, err := standby.Seed(first.Config, filepath.Dir(second.Config), host.Local{Listen: at}); err != nil {
		return second, err
	}
	return second, n.signStandby(ctx, first, ledger.Addresses{Raft: at.Raft, Peer: at.Peer})
}

// signStandby plays the sharing authority.
func (n *Network) signStandby(ctx context.Context, first Site, at ledger.Addresses) error {
	cfg, loadErr := host.Load(first.Config)
	passphrase, err := os.ReadFile(filepath.Join(n.Dir, "authority", "passphrase"))
	if err := errors.Join(loadErr, err); err != nil {
		return err
	}
	keys, err := keyring.Open(filepath.Join(n.Dir, "authority", "keys.xq"), passphrase, gm.Emmansun())
	if err != nil {
		return err
	}
	defer keys.Close()
	socket := admin.NewClient(cfg.Data)
	snapshot, err := admin.Snapshot().Call(ctx, socket, admin.SnapshotQuery{})
	if err != nil {
		return err
	}
	member := snapshot.Member(first.Dept)
	member.Standby = at
	order, err := snapshot.Order(gm.Emmansun(), keys, n.now(), member.Become(member.Member))
	if err != nil {
		return err
	}
	placed, err := admin.SubmitOrder().Call(ctx, socket, order)
	if err == nil && placed[0].Result != ledger.Committed.String() {
		err = fmt.Errorf("the second host's addresses were %s", placed[0].Result)
	}
	return err
}
