package standby

import (
	"context"
	"errors"
	"time"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/status"
	"xinqiao/ledger"
)

// Switch hands over to the standby.
func (a *Active) Switch(ctx context.Context, survey func(context.Context) (admin.ClusterStatus, error)) error {
	s := a.session.Load()
	if s == nil || !s.paired.Load() {
		return notPaired()
	}
	cluster, err := survey(ctx)
	if err := errors.Join(err, s.sendConfig(), awaitStandby(ctx, a.host)); err != nil {
		return err
	}
	if a.host.Members()[cluster.Department].Voter && !othersHaveQuorum(cluster) {
		return refusal("the ledger would lose its quorum while this department's vote moves",
			"first repair the voters that xinqiao status shows as sick or unreachable")
	}
	a.draining.Store(true)
	defer a.draining.Store(false)
	// Requests in progress get time to finish. The rest fail with an error that their callers retry.
	for seen, i := uint64(0), 0; seen != a.writes.Load() && i < 10; i++ {
		seen = a.writes.Load()
		host.Sleep(ctx, 200*time.Millisecond)
	}
	_, err = s.heartbeat()
	if err := errors.Join(ctx.Err(), err); err != nil {
		return err
	}
	return a.setRoles(context.WithoutCancel(ctx), ledger.Roles{Active: host.Number(a.host.Config).Other()})
}

// othersHaveQuorum reports whether the other healthy voters are a majority of all voters. This department counts
// towards the total even while neither host has its vote, as happens briefly after a takeover.
func othersHaveQuorum(cluster admin.ClusterStatus) bool {
	voters := 1
	healthy := 0
	for _, m := range cluster.Members {
		if !m.Voter || m.Department == cluster.Department {
			continue
		}
		voters++
		if status.Replicates(m) {
			healthy++
		}
	}
	return healthy > voters/2
}

// awaitStandby returns nil once the standby could serve every item at once.
func awaitStandby(ctx context.Context, h *host.Host) error {
	for began := time.Now(); time.Since(began) < decideWithin; host.Sleep(ctx, 100*time.Millisecond) {
		switch other := queryOther(ctx, h); {
		case other.Indexing, other.Status.State == admin.HostCopying: // its ledger may not have the pairing yet
		case other.Status.State != admin.HostStandby:
			return notPaired()
		case other.Status.Problem != "":
			return refusal(other.Status.Problem, "correct this on the standby, and switch again")
		default:
			return nil
		}
	}
	return refusal("the standby is still indexing its exports", "switch again when it has finished")
}
