package metrics

import (
	"slices"
	"time"

	"xinqiao/crypto/channel"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/source/quality"
)

// Crypto reports the certificates, the channels to other nodes, and the cryptographic work done.
func (s Scrape) Crypto(id *host.Identity, c channel.Stats) {
	own := id.Credentials.Load()
	for name, end := range map[string]time.Time{
		"sign": own.Sign.NotAfter, "enc": own.Enc.NotAfter, "web": id.Web.Load().Leaf.NotAfter,
	} {
		s.Gauge("certificate_not_after_timestamp_seconds", "Expiry of this node's certificate, Unix time.",
			float64(end.Unix()), "cert", name)
	}
	s.Gauge("channel_connections", "Open connections to other nodes.", float64(c.Open))
	s.counters("channel_handshakes_total", "Handshakes with other nodes, both ways, by how they ended.", "outcome",
		map[string]uint64{"ok": c.OK, "protocol": c.Protocol, "identity": c.Identity, "not_admitted": c.NotAdmitted,
			"too_many": c.TooMany, "refused": c.Refused, "timeout": c.TimedOut, "shed": c.Shed, "failed": c.Failed})
	e := &id.Counts.Engine
	s.counters("crypto_operations_total", "Operations of SM2, SM3 and SM4 on messages, entries and materials.",
		"operation", map[string]uint64{"sign": e.Signed.Load(), "verify": e.Verified.Load(),
			"verify_again": id.Counts.Second.Verified.Load(), "encrypt": e.Encrypted.Load(),
			"decrypt": e.Decrypted.Load(), "hash": e.Hashed.Load(), "seal": e.Sealed.Load()})
	s.counters("crypto_bytes_total", "Bytes hashed, sealed or opened, and carried by channels to and from other nodes.",
		"operation", map[string]uint64{"hash": e.HashedBytes.Load(), "seal": e.SealedBytes.Load(), "channel": c.Bytes})
}

func (s Scrape) counters(name, help, label string, totals map[string]uint64) {
	for value, total := range totals {
		s.Counter(name, help, float64(total), label, value)
	}
}

// Sources reports the loaded data, summed over all items.
func (s Scrape) Sources(reports []quality.Report, silent bool) {
	sum := func(of func(quality.Report) float64) (total float64) {
		for _, report := range reports {
			total += of(report)
		}
		return total
	}
	s.Gauge("source_silent", "1 while a data source is not responding correctly.", Bool(silent))
	s.Gauge("source_rows", "Rows in the loaded exports and database scans.",
		sum(func(r quality.Report) float64 { return float64(r.Rows) }))
	s.Gauge("source_items_unreliable", "Items for which some requests are denied because of the loaded data.",
		sum(func(r quality.Report) float64 { return Bool(r.Error == "" && !r.Reliable()) }))
	s.Gauge("source_items_held", "Items whose data is empty, has shrunk sharply or is being reloaded.",
		sum(func(r quality.Report) float64 { return Bool(r.Held) }))
	for _, kind := range []quality.FindingKind{
		quality.Repaired, quality.Quarantined, quality.Unidentified, quality.Duplicate, quality.BadCell,
		quality.Doubtful,
	} {
		s.Gauge("source_findings", "Irregular rows and cells in the loaded exports and database scans.",
			sum(func(r quality.Report) float64 { return float64(r.Count(kind)) }), "kind", string(kind))
	}
}

// Members reports this node's view of each member, so that a Prometheus that scrapes only this node can name a member
// that is down.
func (s Scrape) Members(self exchange.Dept, members []admin.MemberStatus, lagging []exchange.Dept) {
	for _, m := range members {
		gauge := func(name, help string, value float64, labels ...string) {
			s.Gauge(name, help, value, append(labels, "member", string(m.Department))...)
		}
		gauge("member_cosign_lagging", "1 if the member has not cosigned for over a minute.",
			Bool(slices.Contains(lagging, m.Department)))
		if m.Department != self { // a node that no peer can reach must not vouch for itself
			gauge("member_up", "1 if another member's node responded to this node's latest survey.", Bool(m.Reachable))
		}
		if m.Reachable {
			works := m.Fault == "" || m.Fault == string(health.Clock)
			gauge("member_can_cosign", "1 if a reachable member has its key and a ledger that works.",
				Bool(works && !m.Halted && !m.CannotSign))
			gauge("member_lag_entries", "Entries that a reachable member has not verified yet.", float64(*m.Lag))
			gauge("member_version_info", "Always 1; the version of a reachable member.", 1, "version", m.Version)
		}
	}
}

// Faults reports what is wrong with each member. This host's own fault counts for its department.
func (s Scrape) Faults(self exchange.Dept, own health.Fault, leader exchange.Dept, members []admin.MemberStatus) {
	for _, m := range members {
		name := string(m.Department)
		for _, f := range health.Faults() {
			s.Gauge("member_sick", "1 if the member's node runs but has this fault.",
				Bool(m.Fault == string(f) || m.Department == self && own == f), "member", name, "fault", string(f))
		}
		s.Gauge("member_leader", "1 if this node knows the member as the leader.",
			Bool(m.Department == leader), "member", name)
		s.Gauge("member_lookup_failed", "1 if this node cannot resolve the member's host name.",
			Bool(m.LookupFailed), "member", name)
	}
}

// Queues reports durable job queues.
func (s Scrape) Queues(queues []jobs.Stats) {
	for _, q := range queues {
		q = hideUnlessStuck(q)
		s.Gauge("queue_depth", "Jobs that the queue's latest run found.", float64(q.Depth), "queue", q.Name)
		s.Gauge("queue_age_seconds", "Age of the oldest due job in the queue.", q.Age.Seconds(), "queue", q.Name)
		s.Counter("queue_failures_total", "Failed attempts to read or handle the queue's jobs.", float64(q.Failures),
			"queue", q.Name)
	}
}

// Webhooks reports the webhooks of all systems together.
func (s Scrape) Webhooks(bySystem map[string]webhook.Stats) {
	var all webhook.Stats
	for _, w := range bySystem {
		all.Backlog += w.Backlog
		all.DeadLetters += w.DeadLetters
		all.Age = max(all.Age, w.Age)
	}
	s.Gauge("webhook_backlog", "Events that a webhook has not accepted yet.", float64(all.Backlog))
	s.Gauge("webhook_oldest_seconds", "Age of the oldest event that a webhook has not accepted yet.", all.Age.Seconds())
	s.Gauge("webhook_dead_letters", "Events that are no longer retried for a webhook.", float64(all.DeadLetters))
}
