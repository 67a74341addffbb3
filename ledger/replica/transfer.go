package replica

import (
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

// TransferTo hands the leadership to the voter with the given ServerID.
func (r *Replica) TransferTo(id exchange.Dept) error {
	for _, p := range r.configuration() {
		if p.Dept == id && p.Voter {
			return r.transferTo(p)
		}
	}
	return fmt.Errorf("%s has no vote", id)
}

// transfer hands the leadership to another voter. The library always chooses the same one, which may be down or
// abstain, so the others are tried after it.
func (r *Replica) transfer() error {
	err := r.await(r.raft.LeadershipTransfer())
	conf := r.configuration()
	for _, p := range conf {
		if err == nil || r.raft.State() != raft.Leader {
			break
		}
		if p.Voter && p.Dept != r.cfg.Self && !r.silent(p.Dept) {
			err = r.transferTo(p)
		}
	}
	return err
}

func (r *Replica) transferTo(p Peer) error {
	deadline := time.Now().Add(r.cfg.Heartbeat)
	for {
		err := r.await(r.raft.LeadershipTransferToServer(raft.ServerID(p.Dept), raft.ServerAddress(p.Addr)))
		if !errors.Is(err, raft.ErrLeadershipTransferInProgress) || time.Now().After(deadline) {
			return err
		}
		time.Sleep(10 * time.Millisecond) // the library reports a transfer's failure before it ends the transfer
	}
}
