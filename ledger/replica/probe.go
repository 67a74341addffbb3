package replica

import (
	"context"
	"fmt"

	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

// Probe returns nil if this node reaches the Raft port of the server with the given ServerID. Unless that server
// answers this node's heartbeats, Probe opens a connection. It sends no message, so a server whose disk hangs is still
// reached. Only voters may call it, because servers refuse the others' connections.
func (r *Replica) Probe(ctx context.Context, id exchange.Dept) error {
	if r.IsLeader() && r.net.follower(raft.ServerID(id)).alive.Load() {
		return nil
	}
	addr, ok := r.cfg.Locate(id)
	if !ok {
		return fmt.Errorf("%s has no raft address", id)
	}
	conn, err := r.dial(ctx, addr, departmentOf(id))
	if err != nil {
		return err
	}
	_ = conn.Close() // the handshake was the proof
	return nil
}
