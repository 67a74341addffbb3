package replica

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

// Retire prepares for Shutdown: this node no longer stands for election, and if it leads, it hands the leadership to a
// voter that responds. It waits for at most one heartbeat timeout. If nobody takes over, this node goes on leading.
func (r *Replica) Retire(ctx context.Context) {
	r.Abstain(true)
	if !r.IsLeader() || r.fault.get() != nil {
		return
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = r.transferToAny(nil) // Shutdown tries again, and logs a failure
	}()
	select {
	case <-done:
	case <-ctx.Done():
	case <-time.After(r.cfg.Heartbeat):
	}
}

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
	if err := r.await(r.raft.LeadershipTransfer()); err != nil {
		return r.transferToAny(err)
	}
	return nil
}

// transferToAny tries the voters that respond in turn. It returns the last failure, or failed if it tried none.
func (r *Replica) transferToAny(failed error) error {
	for _, p := range r.configuration() {
		if r.raft.State() != raft.Leader {
			break
		}
		if !p.Voter || p.Dept == r.cfg.Self || r.silent(p.Dept) {
			continue
		}
		if failed = r.transferTo(p); failed == nil {
			break
		}
	}
	return failed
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
