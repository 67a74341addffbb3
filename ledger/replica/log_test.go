package replica

import (
	"bytes"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
)

// TestRaftLog: what the library says reaches the node's log as it means it.
func TestRaftLog(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	log := slog.New(slog.NewJSONHandler(&out, nil))
	newRaftLogger(log, newOutages(log)).Info("configuration", "servers", hclog.Fmt("%+v", []int{1, 2}), "index", 7)
	var line struct {
		From, Servers string
		Index         int
	}
	if err := json.Unmarshal(out.Bytes(), &line); err != nil || line.From != "raft" || line.Servers != "[1 2]" || line.Index != 7 {
		t.Errorf("%v: %s", err, &out)
	}
}

func TestMissingMembersCostOneLineEach(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	log := slog.New(slog.NewTextHandler(&out, nil))
	o := newOutages(log)
	library := newRaftLogger(log, o)
	refused := errors.New("connection refused")
	for range 50 {
		o.sent("bb", refused)
		o.sent("cc/2", refused)
		o.replicated("bb", refused, false)
		library.Error("failed to heartbeat to", "peer", "127.0.0.1:1", "error", refused)
		library.Error("failed to make requestVote RPC", "error", refused)
		library.Info("entering candidate state")
		library.Warn("Election timeout reached, restarting election")
		library.Warn("rejecting pre-vote request since we have a leader")
	}
	o.sent("bb", nil)
	o.leaderKnown("bb")
	want := []string{"dept=bb host=1", "dept=cc host=2", "no leader was elected", "rejecting pre-vote",
		`again" dept=bb host=1 suppressed=49`, "leader=bb suppressed=49"}
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if !slices.EqualFunc(lines, want, strings.Contains) {
		t.Errorf("want lines with %q, got:\n%s", want, &out)
	}
}
