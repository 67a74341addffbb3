package maintain

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/channel"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/peer"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// ports finds out whether this node listens, or could.
func (d *doctor) ports(ctx context.Context) {
	if d.starts {
		return
	}
	var dial net.Dialer
	listen := d.cfg.Listen
	ports := [][2]string{{"listen.raft", listen.Raft}, {"listen.peer", listen.Peer}, {"listen.web", listen.Web}}
	if listen.Portal != "" {
		ports = append(ports, [2]string{"listen.portal", listen.Portal})
	}
	for _, p := range ports {
		if d.runs {
			within, cancel := context.WithTimeout(ctx, reachWithin)
			conn, err := dial.DialContext(within, "tcp", p[1])
			cancel()
			if err == nil {
				_ = conn.Close() // nothing was sent
			}
			d.addResult(p[0], err, ReasonPortSilent, p[1])
			continue
		}
		l, err := net.Listen("tcp", p[1])
		why := ReasonPort
		if errors.Is(err, syscall.EADDRINUSE) {
			why = ReasonPortTaken
		}
		if err == nil {
			err = l.Close()
		}
		d.addResult(p[0], err, why, p[1])
	}
}

// memberReply is what one member's node answers, or why it does not.
type memberReply struct {
	peer.Status
	err   error
	ahead time.Duration // its clock, of this node's

	fault      health.Fault
	waiting    bool              // it does not vote until it has caught up
	lookup     *exchange.Message // a failed or slow DNS lookup
	closedRaft string            // its Raft address, if that accepts no connection
}

func (t memberReply) cosigns() bool { return !t.Halted && !t.NoKey && t.fault == "" }

// peers asks every member's node how it is, as this node would.
func (d *doctor) peers(ctx context.Context, id *host.Identity) {
	mode, err := channel.ParseMode(d.cfg.Channel)
	if err != nil {
		return // the configuration was checked
	}
	// Peers present their leaf certificates only, so the channel needs the issuing CAs.
	known := d.knownMembers(ctx, id)
	certs := slices.AppendSeq(slices.Collect(maps.Values(id.Anchors.Certs)), maps.Values(known.Certs))
	issuers := append(host.Issuers(append(certs, host.LocalCerts(d.cfg, id)...)), d.issuers...)
	end, err := channel.New(channel.Config{Root: id.Anchors.RootDER, Credentials: id.Credentials.Load().Channel(), Mode: mode,
		Issuers: func() [][]byte { return issuers },
		Admit: func(who cert.Identity) error {
			return id.Revocations.Check(who,
				d.clock())
		}, Clock: d.clock, Log: d.log})
	if err != nil {
		d.add("peers", FindingFail, ReasonPeerRefuses, err.Error())
		return
	}
	reach := func(members map[exchange.Dept]ledger.Member) *peer.Client {
		return peer.NewClient(peer.ClientConfig{Self: d.cfg.Department,
			Dial: func(ctx context.Context, addr string, dept exchange.Dept) (net.Conn, error) {
				return end.Dial(ctx, addr, string(dept))
			},
			Address: func(dept exchange.Dept) (string, bool) { m, ok := members[dept]; return m.Peer, ok }})
	}
	members := known.Members
	first := reach(d.atActiveHosts(ctx, members))
	defer first.Close()
	for _, dept := range slices.Sorted(maps.Keys(members)) { // who belongs to the ledger now
		within, cancel := context.WithTimeout(ctx, reachWithin)
		list, err := first.Members(within, dept)
		cancel()
		if now := id.Anchors.VerifyMembers(id.Engine, list, d.clock()).Members; err == nil && len(now) > 0 {
			members = now
			break
		}
	}
	if own, ok := members[d.cfg.Department]; ok {
		if err := host.CheckAdvertised(d.cfg, own); err != nil {
			d.add("address", FindingWarn, ReasonAddress, err.Error())
		}
	}
	members = d.atActiveHosts(ctx, members)
	client := reach(members)
	defer client.Close()
	answers := d.ask(ctx, client, members)
	d.reached(members, answers, id.Anchors.Origin)
	d.clocks(answers)
}

// knownMembers returns the members with the newest addresses that this node has.
func (d *doctor) knownMembers(ctx context.Context, id *host.Identity) governance.Membership {
	if d.runs {
		ctx, cancel := context.WithTimeout(ctx, reachWithin)
		defer cancel()
		s, err := admin.Snapshot().Call(ctx, admin.NewClient(d.cfg.Data), admin.SnapshotQuery{})
		if err == nil && len(s.Members) > 0 {
			d.issuers = s.Issuers
			return governance.Membership{Members: s.ActiveMembers(),
				Certs: id.Anchors.VerifyMembers(id.Engine, s.Signed, d.clock()).Certs}
		}
	}
	known := governance.Membership{}
	known.Merge(governance.Membership{Members: id.Anchors.Members})
	listed, err := host.ReadMembersFile(d.cfg, id, d.clock())
	if err != nil {
		d.add("config", FindingFail, ReasonConfig, err.Error())
	}
	known.Merge(listed)
	known.Merge(d.recorded)
	return known
}

// recordedMembers returns the active members of a stopped node's ledger.
func recordedMembers(l *ledger.Ledger) governance.Membership {
	m := governance.Membership{Members: l.AppliedMembers(), Serials: map[exchange.Dept]uint64{},
		Certs: map[exchange.Dept]ledger.Certs{}}
	for dept := range m.Members {
		_, m.Serials[dept] = l.AppliedMember(dept)
		m.Certs[dept], _ = l.AppliedCerts(dept)
	}
	return m
}

func (d *doctor) ask(ctx context.Context, client *peer.Client, members map[exchange.Dept]ledger.Member) map[exchange.Dept]memberReply {
	type answer struct {
		dept exchange.Dept
		memberReply
	}
	answers := make(chan answer, len(members))
	all := map[exchange.Dept]memberReply{}
	for dept, m := range members {
		if dept == d.cfg.Department {
			continue
		}
		all[dept] = memberReply{}
		go func() { answers <- answer{dept, d.probe(ctx, client, dept, m, members[d.cfg.Department].Voter)} }()
	}
	for range len(all) {
		a := <-answers
		all[a.dept] = a.memberReply
	}
	return all
}

// probe checks one member. Only a voter needs to reach the Raft ports.
func (d *doctor) probe(ctx context.Context, client *peer.Client, dept exchange.Dept, m ledger.Member,
	voter bool) memberReply {
	open, lookup := probePort(ctx, m.Peer)
	t := memberReply{lookup: lookup}
	if !open && lookup == nil { // the channel may still get through a slow lookup
		return memberReply{err: errSilent}
	}
	report, _ := health.Query(ctx, client, dept) // the next call reports the error, and does not pay for the handshake
	t.fault = report.Fault
	t.waiting = report.Waiting
	asked := d.clock()
	t.Status, t.err = client.Status(ctx, dept)
	t.ahead = time.UnixMilli(t.Time).Sub(asked.Add(d.clock().Sub(asked) / 2))
	if raft := activeRaft(m); voter && t.lookup == nil {
		open, t.lookup = probePort(ctx, raft)
		if !open && t.lookup == nil {
			t.closedRaft = raft
		}
	}
	return t
}

// probePort reports whether addr accepts a connection, or describes the DNS lookup that failed.
func probePort(ctx context.Context, addr string) (open bool, lookup *exchange.Message) {
	conn, err := (&net.Dialer{Timeout: 2 * reachWithin}).DialContext(ctx, "tcp", addr)
	if err != nil {
		return false, health.DescribeLookup(err)
	}
	_ = conn.Close() // nothing was sent
	return true, nil
}

// activeRaft returns the Raft address of the host that atActiveHosts has chosen.
func activeRaft(m ledger.Member) string {
	if m.Peer == m.Standby.Peer {
		return m.Standby.Raft
	}
	return m.Raft
}

// errSilent: nothing listens at a peer's address, or the network is closed.
var errSilent = errors.New("no connection")

// reached judges who answers, and whether that is a majority of the voters with this node.
func (d *doctor) reached(members map[exchange.Dept]ledger.Member, answers map[exchange.Dept]memberReply,
	origin string) {
	voters, heard, refusing := 0, 0, 0
	for _, dept := range slices.Sorted(maps.Keys(members)) {
		t, check := answers[dept], "peer "+string(dept)
		if members[dept].Voter {
			voters++
		}
		if dept == d.cfg.Department {
			if members[dept].Voter {
				heard++
			}
			continue
		}
		explained := d.memberFaults(dept, members[dept], t)
		switch {
		case t.err != nil && explained:
		case errors.Is(t.err, errSilent), errors.Is(t.err, context.DeadlineExceeded): // a frozen host still accepts
			d.add(check, FindingWarn, ReasonPeerSilent, members[dept].Peer)
		case t.err != nil:
			d.add(check, FindingFail, ReasonPeerRefuses, t.err.Error())
			if members[dept].Voter {
				refusing++
			}
		case t.Origin != origin:
			d.add(check, FindingFail, ReasonPeerForeign, t.Origin)
		default:
			d.add(check, FindingOK, "", members[dept].Peer)
			d.peerVersion(dept, t.Version)
			if members[dept].Voter {
				heard++
			}
		}
	}
	waiting := d.waitingVoters(members, answers)
	switch value := fmt.Sprintf("%d/%d", heard, voters); {
	case len(waiting) > 0 && heard-len(waiting) <= voters/2:
		d.add("voters", FindingFail, ReasonVotersWaiting, strings.Join(waiting, ", "))
	case heard > voters/2:
		d.add("voters", FindingOK, "", value)
		d.stoppedQuorums(answers, heard-(voters/2+1))
	case refusing > 0: // they are running, so they are not lost
		d.add("voters", FindingFail, ReasonRejected, value)
	default:
		d.add("voters", FindingFail, ReasonNoMajority, value)
	}
}

// clocks compares this machine's clock with the middle one of the others'.
func (d *doctor) clocks(answers map[exchange.Dept]memberReply) {
	var ahead []time.Duration
	for _, t := range answers {
		if t.err == nil && t.fault != health.Clock && t.lookup == nil { // a slow lookup distorts the round trip
			ahead = append(ahead, t.ahead)
		}
	}
	if len(ahead) == 0 {
		d.add("clock", FindingWarn, ReasonClockUnknown, d.clock().Local().Format(time.RFC3339))
		return
	}
	slices.Sort(ahead)
	off := -ahead[len(ahead)/2]
	value := fmt.Sprintf("%+.1f s", off.Seconds())
	switch off = off.Abs(); {
	case off > clockOff:
		d.add("clock", FindingFail, ReasonClock, value)
	case off > clockDrifts:
		d.add("clock", FindingWarn, ReasonClock, value)
	default:
		d.add("clock", FindingOK, "", value)
	}
}

// ledger asks the running node how it is, and opens the ledger of a stopped one as a start
// does, which compares its end and its root with what was cosigned.
func (d *doctor) ledger(ctx context.Context, id *host.Identity) {
	if d.runs {
		d.running(ctx, id)
		return
	}
	if d.starts {
		d.add("ledger", FindingFail, ReasonLocked, d.cfg.Data)
		return
	}
	h := host.New(d.cfg, host.Options{Log: d.log, Clock: d.clock})
	h.ID = id
	h.ReadOnly = true
	err := store.ErrUnused
	if hasLedger(d.cfg) {
		err = cmp.Or(host.CheckProgram(d.cfg), h.OpenStore())
	}
	if errors.Is(err, store.ErrUnused) {
		if host.CheckData(d.cfg) == nil { // otherwise the data check has failed
			d.add("ledger", FindingOK, "", "0")
		}
		d.stoppedHealth(ctx, h)
		return
	}
	if err == nil {
		err = h.OpenLedger()
	}
	if tooOld, ok := errors.AsType[*ledger.TooOldError](err); ok {
		d.addMessage("ledger", FindingFail, ReasonTooOld, tooOld.Message())
		_ = h.Close(context.WithoutCancel(ctx)) // nothing was written
		return
	}
	why, value, applied := cmp.Or(StorageReason(err), ReasonLedger), "", uint64(0)
	if errors.Is(err, store.ErrLocked) {
		why = ReasonLocked
	}
	if err == nil {
		d.recorded = recordedMembers(h.Ledger)
		d.stoppedHealth(ctx, h)
		d.stoppedFeatures(h)
		s := h.Ledger.Stats()
		value = fmt.Sprintf("%d, %d cosigned", s.Size, s.CosignedSize)
		applied = h.Ledger.AppliedIndex()
	}
	d.addResult("ledger", errors.Join(err, h.Close(context.WithoutCancel(ctx))), why, value)
	if why != ReasonLocked {
		d.raftLog(applied, id.Anchors.Members[d.cfg.Department].Voter)
	}
}

// running reads what the node says of itself where Prometheus reads it.
func (d *doctor) running(ctx context.Context, id *host.Identity) {
	own := id.Web.Load().Certificate[0]
	client := http.Client{Timeout: 2 * reachWithin, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS13,
		InsecureSkipVerify: true, // it is this node's own certificate, or nothing
		VerifyConnection: func(s tls.ConnectionState) error {
			if !bytes.Equal(s.PeerCertificates[0].Raw, own) {
				return errors.New("the served certificate differs from web.cert: after a renewal, run xinqiao renew")
			}
			return nil
		}}}}
	get := func(path string) ([]byte, error) {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+d.cfg.Listen.Web+path, nil)
		if err != nil {
			return nil, err
		}
		resp, err := client.Do(req)
		if err != nil {
			return nil, err
		}
		defer resp.Body.Close()
		return io.ReadAll(io.LimitReader(resp.Body, 4<<20))
	}
	var checks []struct {
		Name, Why string
		OK        bool
	}
	b, err := get("/readyz")
	if err == nil {
		err = json.Unmarshal(b, &checks)
	}
	if !d.addResult("node", err, ReasonNotReady, d.cfg.Listen.Web) {
		return
	}
	for _, c := range checks {
		if !c.OK && c.Name == "membership" {
			d.add(c.Name, FindingFail, ReasonWithdrawn, string(d.cfg.Department))
		} else if !c.OK && c.Name != "active" { // pairing reports a host that does not serve
			d.notReady(c.Name, c.Why)
		}
	}
	if d.status.Fault != "" { // its own checkpoint says nothing about the others
		return
	}
	// An entry may just have ended a long quiet: its checkpoint is there a moment later.
	for again := range 2 {
		if b, err = get("/metrics"); err != nil {
			d.add("ledger", FindingFail, ReasonNotReady, err.Error())
			return
		}
		figures := metricsOf(b)
		f := checkpointFinding(figures, d.clock())
		if f.State == FindingOK || again > 0 {
			d.found = append(d.found, f, indexFinding(figures))
			return
		}
		host.Sleep(ctx, reachWithin)
	}
}

// metricsOf reads the figures that Prometheus reads.
func metricsOf(text []byte) map[string]float64 {
	all := map[string]float64{}
	for lines := bufio.NewScanner(bytes.NewReader(text)); lines.Scan(); {
		name, value, _ := strings.Cut(strings.TrimPrefix(lines.Text(), "xinqiao_"), " ")
		if v, err := strconv.ParseFloat(value, 64); err == nil {
			all[name] = v
		}
	}
	return all
}

// checkpointFinding: entries that no quorum has cosigned for long keep answers back.
func checkpointFinding(m map[string]float64, now time.Time) Finding {
	state := "?"
	for name, v := range m {
		if s, ok := strings.CutPrefix(name, "raft_state{state=\""); ok && v == 1 {
			state = strings.TrimSuffix(s, "\"}")
		}
	}
	f := Finding{Check: "ledger", State: FindingOK, Value: fmt.Sprintf("%.0f, %.0f cosigned, raft: %s", m["ledger_entries"], m["ledger_cosigned_entries"], state)}
	age := now.Sub(time.Unix(int64(m["ledger_checkpoint_timestamp_seconds"]), 0))
	if m["ledger_cosigned_lag_entries"] > 0 && age > checkpointLate {
		f.State, f.Reason = FindingFail, ReasonCheckpoint
	}
	return f
}

// indexFinding: after a start searches wait until the index has all entries.
func indexFinding(m map[string]float64) Finding {
	lag, of := m["ledger_index_lag_entries"], m["ledger_verified_entries"]
	f := Finding{Check: "search", State: FindingOK, Value: fmt.Sprintf("%.0f / %.0f", of-lag, of)}
	if lag > 0 {
		f.State, f.Reason = FindingWarn, ReasonIndexing
	}
	return f
}

// checkpointLate is when releases stop for want of a checkpoint.
const checkpointLate = 10 * time.Second
