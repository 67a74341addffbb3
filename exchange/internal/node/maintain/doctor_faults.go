package maintain

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
)

// Reasons of findings about members that run but do not work.
const (
	ReasonSick     Reason = "sick"
	ReasonRaftPort Reason = "raft-port"
	ReasonDNS      Reason = "dns"

	ReasonDeleted    Reason = "files-deleted"
	ReasonLogDropped Reason = "log-dropped"
)

// hungAfter is how long the doctor waits for a disk or a key device.
const hungAfter = 5 * time.Second

// addMessage adds a finding whose value can be translated.
func (d *doctor) addMessage(check, state string, why Reason, value *exchange.Message) {
	d.found = append(d.found, Finding{Check: check, State: state, Reason: why, Value: value.Error(), ValueKey: value})
}

// notReady reports each reason for which the running node is not ready once.
func (d *doctor) notReady(check, why string) {
	f := Finding{Check: "node " + check, State: FindingFail, Reason: ReasonNotReady, Value: why}
	switch check {
	case "health":
		f.Reason = ReasonSick
	case "files":
		f.Reason = ReasonDeleted
		// The node's own report is more exact.
		d.found = slices.DeleteFunc(d.found, func(own Finding) bool { return own.Reason == ReasonDeleted })
	case "version":
		f.Reason = ReasonTooOld
	case "upgrade":
		f.Reason = ReasonUpgradeMode
	}
	for _, key := range d.status.ProblemKeys {
		if key.Error() == why {
			f.ValueKey = key
		}
	}
	if !slices.ContainsFunc(d.found, func(other Finding) bool { return other.Value == why }) {
		d.found = append(d.found, f)
	}
}

// memberFaults reports what is wrong with another member, and whether that explains a failed call.
func (d *doctor) memberFaults(dept exchange.Dept, m ledger.Member, t memberReply) (explained bool) {
	problem := t.fault.Describe(health.Site{Member: dept, Raft: activeRaft(m), Peer: m.Peer})
	for _, surveyed := range d.status.Members { // a running node also knows who is only a victim
		if surveyed.Department == dept {
			problem = surveyed.ProblemKey
		}
	}
	if problem != nil {
		d.addMessage("member "+string(dept), FindingWarn, ReasonSick, problem)
	}
	if t.closedRaft != "" {
		d.add("raft "+string(dept), FindingWarn, ReasonRaftPort, t.closedRaft)
	}
	if t.lookup != nil {
		d.addMessage("dns "+string(dept), FindingWarn, ReasonDNS, t.lookup)
	}
	return problem != nil || t.lookup != nil
}

// agentHangs reports a key agent or device that neither signs nor refuses.
func (d *doctor) agentHangs(ctx context.Context) bool {
	if _, agent := host.AgentSocket(d.cfg.Keyring); !agent {
		return false
	}
	_, returned := health.Within(new(health.Breaker), hungAfter, func() (err error) {
		h := host.New(d.cfg, host.Options{Log: d.log, Clock: d.clock})
		if h.ID, err = host.LoadIdentity(d.cfg, d.clock(), d.log); err != nil {
			return err // the other checks report it
		}
		h.ProbeKeys(ctx)
		return h.ID.Keys.Close()
	})
	if !returned {
		d.add("keyring", FindingFail, ReasonAgent, d.cfg.Keyring)
	}
	return !returned
}

// timeDisk is syncTime with a timeout. It leaves a disk alone that the node has found sick: a process cannot exit while
// its write hangs.
func (d *doctor) timeDisk(dir string) (time.Duration, error) {
	if d.status.Fault != string(health.Disk) {
		var took time.Duration
		err, returned := health.Within(new(health.Breaker), 2*hungAfter, func() (err error) {
			took, err = syncTime(dir)
			return err
		})
		if returned {
			return took, err
		}
	}
	d.diskHangs = true
	return 0, context.DeadlineExceeded
}
