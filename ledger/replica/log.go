package replica

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"xinqiao/exchange"
	"xinqiao/ledger/outage"
)

// outages logs what Raft keeps failing at while a member or the quorum is missing.
type outages struct{ log *outage.Log }

func newOutages(log *slog.Logger) outages { return outages{outage.New(log)} }

// noLeader is the key of failed elections. No server has such an ID.
const noLeader = "no leader"

// sent records the result of a heartbeat or a request for a vote.
func (o outages) sent(id raft.ServerID, err error) {
	dept, host := SplitServerID(exchange.Dept(id))
	switch {
	case err == nil:
		o.log.Recovered(string(id), "a member responds to Raft messages again", "dept", string(dept), "host", int(host))
	case errors.Is(err, raft.ErrTransportShutdown): // this node is stopping
	default:
		o.log.Failed(slog.LevelWarn, string(id), "a member does not respond to Raft messages; see xinqiao status",
			"dept", string(dept), "host", int(host), "err", err)
	}
}

// replicated records the result of a message with entries. Its failure is news only if heartbeats arrive.
func (o outages) replicated(id raft.ServerID, err error, alive bool) {
	if err != nil && alive {
		o.log.Failed(slog.LevelInfo, "entries "+string(id), "failed to send entries to a member; retrying",
			"dept", string(departmentOf(exchange.Dept(id))), "err", err)
	}
}

func (o outages) electionFailed() {
	o.log.Failed(slog.LevelWarn, noLeader, "no leader was elected; see xinqiao status")
}

func (o outages) leaderKnown(dept exchange.Dept) {
	o.log.Recovered(noLeader, "there is a leader again", "leader", string(dept))
}

// newRaftLogger gives the library's log to the node's. What the library calls
// an error is at most a warning here: this package says itself when the node
// must stop, and an unreachable peer is no error of this node.
func newRaftLogger(log *slog.Logger, o outages) hclog.Logger {
	l := hclog.NewInterceptLogger(&hclog.LoggerOptions{Level: hclog.Off, Output: io.Discard})
	l.RegisterSink(sink{log, o})
	return l.Named("raft")
}

type sink struct {
	log     *slog.Logger
	outages outages
}

// Accept implements hclog.SinkAdapter.
func (s sink) Accept(name string, level hclog.Level, msg string, args ...any) {
	to := slog.LevelDebug
	switch {
	case msg == "Election timeout reached, restarting election":
		s.outages.electionFailed()
	case isRetry(msg), slices.ContainsFunc(args, isClosed):
	case level == hclog.Warn, level == hclog.Info:
		to = slog.LevelInfo
	case level == hclog.Error:
		to = slog.LevelWarn
	}
	if !s.log.Enabled(context.Background(), to) {
		return
	}
	attrs := []any{"from", name}
	for i := 0; i+1 < len(args); i += 2 {
		value := args[i+1]
		if f, ok := value.(hclog.Format); ok && len(f) > 0 { // a format with its operands
			value = fmt.Sprintf(fmt.Sprint(f[0]), f[1:]...)
		}
		if key, ok := args[i].(string); ok {
			attrs = append(attrs, key, value)
		}
	}
	if to > slog.LevelDebug && mayRepeat(msg) {
		s.outages.log.Failed(to, msg+" "+peerIn(args), msg, attrs...)
		return
	}
	s.log.Log(context.Background(), to, msg, attrs...)
}

// isClosed recognises the error of a connection that this node has closed itself, as it does when it stops.
func isClosed(arg any) bool {
	err, ok := arg.(error)
	return ok && errors.Is(err, net.ErrClosed)
}

// isRetry recognises the library's lines about each attempt to reach a member or to be elected. The transport and the
// election timeout report the same once, and by department.
func isRetry(msg string) bool {
	switch msg {
	case "failed to heartbeat to", "failed to appendEntries to", "failed to contact",
		"failed to start pipeline replication to", "failed to pipeline appendEntries", "failed to send snapshot to",
		"failed to make requestVote RPC", "pipelining replication", "aborting pipeline replication", "opening snapshot",
		"entering candidate state", "pre-vote campaign failed, waiting for election timeout":
		return true
	}
	return false
}

// mayRepeat recognises the other lines that recur for as long as a member is down or cut off.
func mayRepeat(msg string) bool {
	switch msg {
	case "installing snapshot on", "failed to install snapshot", "failed to decode incoming command",
		"failed to flush response", "failed to accept connection", "pre-vote successful, starting election":
		return true
	}
	return strings.HasPrefix(msg, "rejecting ") // a candidate that cannot win
}

// peerIn returns the server that a line of the library is about, or "".
func peerIn(args []any) string {
	for i := 0; i+1 < len(args); i += 2 {
		if id, ok := args[i+1].(raft.ServerID); ok && args[i] == "peer" {
			return string(id)
		}
	}
	return ""
}
