package maintain

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/expiry"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/server"
	"xinqiao/ledger/buildinfo"
	"xinqiao/ledger/checkpoint"
)

func (d *doctor) fetchStatus(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 5*reachWithin)
	defer cancel()
	s, err := admin.Status().Call(ctx, admin.NewClient(d.cfg.Data), admin.None{})
	d.nodeHangs = errors.Is(err, context.DeadlineExceeded)
	if d.nodeHangs {
		d.add("node status", FindingFail, ReasonNotReady, err.Error())
	} else if errors.Is(err, admin.ErrUnknownOperation) {
		d.otherProgram = true // doctor must name the upgrade's path also beside a node that has no status
	} else if err != nil {
		d.add("expiry", FindingWarn, ReasonNotReady, err.Error())
	} else {
		version := ownVersion(s) // a node with a fault may not report it
		d.otherProgram = version != "" && version != buildinfo.Version
	}
	d.status = s
}

// runningHealth reports a running node's expiries and quorums. Its keys are among the readiness checks.
func (d *doctor) runningHealth() {
	s := d.status
	if s.Witnesses > 0 { // none on an older node, or before the ledger has arrived
		d.expiries(s.Expiries)
		d.quorums(s.AvailableWitnesses, s.Witnesses, s.FailureTolerance)
	}
	d.quotas(s.Quotas)
	d.limits(s.Limits)
	if s.LogDropped > 0 {
		d.add("log", FindingWarn, ReasonLogDropped, fmt.Sprint(s.LogDropped))
	}
	for _, m := range s.Members {
		d.activePeers[m.Department] = m.Peer
	}
	if s.Standby != nil {
		d.pairing(*s.Standby)
	}
	if s.ConfigWriteError != "" { // the service's sandbox may forbid what this process can do
		d.add("config write", FindingFail, ReasonConfigWrite, s.ConfigWriteError)
	}
}

// stoppedHealth reports a stopped node's expiries, and compares its keys with its ledger if that is open.
func (d *doctor) stoppedHealth(ctx context.Context, h *host.Host) {
	systems, err := host.ReadSystems(d.cfg)
	if err != nil {
		d.add("expiry", FindingWarn, ReasonConfig, err.Error())
	}
	d.expiries(expiry.New(h, nil, func() []server.System { return systems }).List(ctx))
	if host.HasLocal(d.cfg) || d.recorded.Members[d.cfg.Department].Standby.Peer != "" {
		d.addResult("config write", CheckConfigWritable(d.cfg), ReasonConfigWrite, host.ConfigFile(d.cfg))
	}
	if h.Ledger == nil {
		return
	}
	for dept, m := range d.recorded.Members {
		d.activePeers[dept] = m.Addresses(h.ActiveHost(dept)).Peer
	}
	d.witnesses = h.Ledger.AppliedWitnesses()
	if h.Withdrawn() {
		d.add("membership", FindingFail, ReasonWithdrawn, string(d.cfg.Department))
	}
	d.stoppedRegister(ctx, h)
	held, _ := h.Ledger.AppliedCerts(d.cfg.Department)
	if who, err := cert.Inspect(held.Sign); err == nil && !slices.Contains(h.ID.Keys.SignKeys(), who.Key) {
		d.add("ledger key", FindingFail, ReasonCertKey, who.Serial)
	}
}

// stoppedQuorums counts the witnesses that would cosign once this node has started.
func (d *doctor) stoppedQuorums(answers map[exchange.Dept]memberReply, spareVoters int) {
	available := 0
	for _, dept := range d.witnesses {
		if a, asked := answers[dept]; dept == d.cfg.Department || asked && a.err == nil && a.cosigns() {
			available++
		}
	}
	if n := len(d.witnesses); n > 0 {
		d.quorums(available, n, min(spareVoters, available-checkpoint.Quorum(n)))
	}
}

func (d *doctor) quorums(available, witnesses, tolerance int) {
	value := fmt.Sprintf("%d/%d", available, witnesses)
	if available < checkpoint.Quorum(witnesses) {
		d.add("witnesses", FindingFail, ReasonNoWitnesses, value)
	} else {
		d.add("witnesses", FindingOK, "", value)
	}
	if tolerance == 0 {
		d.add("spare nodes", FindingWarn, ReasonNoTolerance, "0")
	} else if tolerance > 0 {
		d.add("spare nodes", FindingOK, "", fmt.Sprint(tolerance))
	}
}

// expiries reports the entries that are due, or else the next one.
func (d *doctor) expiries(list []admin.Expiry) {
	describe := func(e admin.Expiry) string {
		return fmt.Sprintf("%s %s, %s", e.Kind, e.Name, e.Expires.Local().Format(time.RFC3339))
	}
	before := len(d.found)
	for _, e := range list {
		if e.Due {
			d.add("expiry", FindingWarn, ReasonExpiry, describe(e)+"; "+e.Renew)
		}
	}
	if len(d.found) == before && len(list) > 0 {
		d.add("expiry", FindingOK, "", describe(list[0]))
	}
}
