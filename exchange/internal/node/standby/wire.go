// Package standby keeps a department's second host able to take over, with the ledger as the arbiter.
//
// The host that serves runs an [Active], which sends every local write to the other host before it commits. The other
// host, and each host while it starts, runs a [Passive]. DESIGN.md has the rules and their reasons.
package standby

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"
	"net"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// The order of these times matters only for availability. Safety rests on the ledger.
const (
	heartbeatEvery = 500 * time.Millisecond
	respondWithin  = 3 * time.Second  // then the active host gives the standby up
	leaseFor       = 4 * time.Second  // the active host admits requests this long after an acknowledged heartbeat
	takeOverAfter  = 5 * time.Second  // of silence
	decideWithin   = 10 * time.Second // for a change of roles to commit
)

// A request has at most one of the fields after Session. With none, it asks for the host's status. Messages are gob,
// which ignores unknown fields, because the hosts run different releases during an upgrade.
type request struct {
	Session uint64

	Begin     *begin
	Heartbeat *treeHead
	Write     []store.Record
	Range     *keyRange
	Files     *fileQuery
	Chunk     *chunk
	Config    *configFiles
	Act       *adminlog.Event // from the passive host

	// These go only to a standby that has said that it is Ready, and so knows them.
	CountVoters bool
	Yield       health.Fault // the active host has resigned
}

// A writeRequest decodes as a request. Each gob message describes all of its types, which would cost a write more than
// its records do.
type writeRequest struct {
	Session uint64
	Write   []store.Record
}

// A response is left out after a successful write.
type response struct {
	Error    string
	Status   admin.HostStatus
	Position position
	Indexing bool // Status does not cover the present exports yet
	Differs  bool // of a keyRange, after the request
	Stored   bool // the Act
	Names    []string
	Sums     []gm.Digest

	Roles     ledger.Roles // with Status
	Condition condition    // after a Heartbeat
	VoteSpare bool         // after CountVoters
}

// begin opens a session.
type begin struct {
	Epoch   uint64 // the version of the host fact, which says that the hosts are not paired
	Release release
}

// A treeHead is the active host's verified ledger.
type treeHead struct {
	Size uint64
	Root gm.Digest
}

func encode(message any) ([]byte, error) {
	var b bytes.Buffer
	err := gob.NewEncoder(&b).Encode(message)
	return b.Bytes(), err
}

// call sends a request to the other host. A large one gets a second more for each 4 MiB.
func call(ctx context.Context, h *host.Host, within time.Duration, req request) (resp response, err error) {
	var message any = req
	if req.Write != nil {
		message = writeRequest{req.Session, req.Write}
	}
	raw, err := encode(message)
	if err != nil {
		return resp, err
	}
	ctx, cancel := context.WithTimeout(ctx, within+time.Duration(len(raw)>>22)*time.Second)
	defer cancel()
	raw, err = h.Peers.Standby(ctx, raw)
	switch e, named := errors.AsType[*exchange.Error](err); {
	case errors.Is(err, context.DeadlineExceeded):
		return resp, errors.New("the other host did not respond in time")
	case named && e.Err != nil: // the peer client's own words are about exchanges
		if op, ok := errors.AsType[*net.OpError](err); ok {
			e.Err = op.Err // without the local port, which would make each attempt a new problem
		}
		return resp, exchange.Errorf("cannot reach the other host: %w", e.Err)
	case err != nil, len(raw) == 0:
		return resp, err
	}
	if err = gob.NewDecoder(bytes.NewReader(raw)).Decode(&resp); err == nil && resp.Error != "" {
		err = exchange.Errorf("the other host refused: %w", errors.New(resp.Error))
	}
	return resp, err
}

// answer is the other end of call.
func answer(message []byte, handle func(request) (response, error)) ([]byte, error) {
	var req request
	if err := gob.NewDecoder(bytes.NewReader(message)).Decode(&req); err != nil {
		return nil, err
	}
	resp, err := handle(req)
	if err != nil {
		resp.Error = err.Error()
	} else if req.Write != nil {
		return nil, nil
	}
	return encode(resp)
}

// ForwardActs hands the audit events of this host to the active one. They wait while none takes them.
func (p *Passive) ForwardActs(ctx context.Context) {
	jobs.Every(ctx, p.host.Log, time.Second, "failed to forward audit events", func(ctx context.Context) error {
		return p.host.AdminLog.MoveTo(func(e *adminlog.Event) error {
			if resp, _ := call(ctx, p.host, decideWithin, request{Act: e}); !resp.Stored {
				return records.ErrStop
			}
			return nil
		})
	})
}
