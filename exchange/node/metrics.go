package node

import (
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/channel"
	"xinqiao/exchange"
	"xinqiao/exchange/broker"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/source"
	"xinqiao/ledger"
	"xinqiao/ledger/buildinfo"
	"xinqiao/ledger/replica"
	"xinqiao/ledger/store"
	"xinqiao/policy/rule"
)

// metrics are one node's figures, in a registry of its own so that several
// nodes live in one process. Nothing in a label names a person, an operator or
// a case. deploy/docs/reference/metrics.md lists them; the names are a public interface.
type metrics struct {
	registry  *prometheus.Registry
	exchanges *prometheus.CounterVec
	decide    prometheus.Histogram
	record    prometheus.Histogram
	requests  *prometheus.CounterVec
	seconds   *prometheus.HistogramVec
}

func newMetrics(n *Node) *metrics {
	buckets := []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10}
	m := &metrics{registry: prometheus.NewRegistry(),
		exchanges: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "xinqiao_exchanges_total",
			Help: "Exchanges that this node decided as holder, by outcome."}, []string{"outcome"}),
		decide: prometheus.NewHistogram(prometheus.HistogramOpts{Name: "xinqiao_exchange_decision_seconds",
			Help: "Time to decide an exchange and prepare its response.", Buckets: buckets}),
		record: prometheus.NewHistogram(prometheus.HistogramOpts{Name: "xinqiao_ledger_append_seconds",
			Help: "Time from the prepared response until its entry is committed, " +
				"applied and verified on this node.", Buckets: buckets}),
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "xinqiao_api_requests_total",
			Help: "Requests to the exchange API, by route pattern and status."}, []string{"route", "status"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: "xinqiao_api_request_seconds",
			Help: "Time to serve requests to the exchange API.", Buckets: buckets}, []string{"route"}),
	}
	for _, o := range []exchange.Outcome{exchange.Allowed, exchange.NoRecord, exchange.Refused} {
		m.exchanges.WithLabelValues(o.String())
	}
	info := prometheus.NewGauge(prometheus.GaugeOpts{Name: "xinqiao_build_info",
		Help: "Always 1; the labels describe this build.",
		ConstLabels: prometheus.Labels{"go": runtime.Version(), "engine": n.host.ID.Engine.Name(),
			"version": buildinfo.Version, "commit": buildinfo.Commit()}})
	info.Set(1)
	m.registry.MustRegister(m.exchanges, m.decide, m.record, m.requests, m.seconds, info, newSampler(n),
		newQueueCollector(func() []jobs.Stats {
			return append(n.broker.QueueStats(), n.onceOnly.cases.service.QueueStats()...)
		}),
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

func (m *metrics) observeExchange(outcome string, decide, record time.Duration) {
	m.exchanges.WithLabelValues(outcome).Inc()
	m.decide.Observe(decide.Seconds())
	m.record.Observe(record.Seconds())
}

func (m *metrics) observeRequest(route string, status int, seconds float64) {
	m.requests.WithLabelValues(route, strconv.Itoa(status)).Inc()
	m.seconds.WithLabelValues(route).Observe(seconds)
}

// sampler reads ledger, Raft, store and certificates when it is scraped: no
// figure is older than the scrape, and none vanishes.
type sampler struct {
	n     *Node
	descs []sample
}

// sample is one figure without, or with one, label.
type sample struct {
	desc  *prometheus.Desc
	kind  prometheus.ValueType
	label []string
	read  func(reading) float64
}

func (s *sampler) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range s.descs {
		ch <- d.desc
	}
}

func (s *sampler) Collect(ch chan<- prometheus.Metric) {
	r := s.n.readFigures()
	for _, d := range s.descs {
		ch <- prometheus.MustNewConstMetric(d.desc, d.kind, d.read(r), d.label...)
	}
}

// reading is what one scrape reads.
type reading struct {
	ledger   ledger.Stats
	indexLag uint64
	replica  replica.Stats
	store    store.Stats
	channel  channel.Stats
	denials  broker.DenialStats
	id       *host.Identity
	backlog  *backlog
	sources  []source.Report
	silent   bool   // a source of the department
	free     uint64 // bytes on the disk
	owed     broker.NoticeStats
	rules    map[rule.Kind]int64 // when they end
	systems  time.Time           // when the first ends
	calendar time.Time           // when it ends
	people   *cert.PersonLists
	now      time.Time
}

func (n *Node) readFigures() reading {
	lag, _ := n.query.IndexLag()
	free, err := host.FreeSpace(n.host.Config)
	if err != nil {
		free = 0 // a disk that does not say is as good as a full one
	}
	return reading{ledger: n.host.Ledger.Stats(), indexLag: lag, replica: n.cluster.Replica.Stats(),
		store: n.host.Store.Stats(), channel: n.host.Endpoint.Stats(), denials: n.broker.Denials(), id: n.host.ID,
		backlog: n.backlog, sources: n.sources.Reports(), silent: n.sources.Silent(), free: free,
		owed: *n.backlog.notices.Load(), rules: n.publisher.RulesEnd(), systems: n.systemsEnd(),
		calendar: n.publisher.CalendarEnd(), people: n.people.Latest(), now: n.host.Clock()}
}

func newSampler(n *Node) *sampler {
	s := &sampler{n: n}
	add := func(kind prometheus.ValueType, name, help string, read func(reading) float64, label ...string) {
		var names, values []string
		if len(label) == 2 {
			names, values = label[:1], label[1:]
		}
		s.descs = append(s.descs, sample{prometheus.NewDesc("xinqiao_"+name, help, names, nil), kind, values, read})
	}
	gauge := func(name, help string, read func(reading) float64, label ...string) {
		add(prometheus.GaugeValue, name, help, read, label...)
	}
	counter := func(name, help string, read func(reading) float64, label ...string) {
		add(prometheus.CounterValue, name, help, read, label...)
	}
	ledgerFigures(gauge, counter)
	raftFigures(gauge, counter)
	sourceFigures(gauge)
	counter("exchange_denials_counted_total", "Denials beyond a requester's quota, counted instead of recorded one by one.", func(r reading) float64 { return float64(r.denials.Counted) })
	counter("exchange_denials_summarised_total", "Denials that this node has recorded in a summary entry.",
		func(r reading) float64 { return float64(r.denials.Summarised) })
	gauge("share_requests_late", "Share requests whose next step is overdue, by the responsible party.",
		func(r reading) float64 { return float64(r.backlog.shares.own.Load()) }, "turn", "own")
	gauge("share_requests_late", "Share requests whose next step is overdue, by the responsible party.",
		func(r reading) float64 { return float64(r.backlog.shares.others.Load()) }, "turn", "others")
	const unmended = "Corrections whose reply is overdue, by the responsible party."
	gauge("corrections_late", unmended, func(r reading) float64 { return float64(r.backlog.corrections.own.Load()) }, "turn", "own")
	gauge("corrections_late", unmended, func(r reading) float64 { return float64(r.backlog.corrections.others.Load()) }, "turn", "others")
	const overdue = "Responses a day past their retention period without a disposal certificate, " +
		"by the responsible party."
	gauge("disposals_overdue", overdue, func(r reading) float64 { return float64(r.backlog.disposals.own.Load()) }, "turn", "own")
	gauge("disposals_overdue", overdue, func(r reading) float64 { return float64(r.backlog.disposals.others.Load()) }, "turn", "others")
	const unseen = "Departments whose catalogue review by the sharing authority is overdue."
	gauge("catalogue_reviews_late", unseen, func(r reading) float64 { return float64(r.backlog.reviews.own.Load()) }, "whose", "own")
	gauge("catalogue_reviews_late", unseen, func(r reading) float64 { return float64(r.backlog.reviews.others.Load()) }, "whose", "others")
	const unreviewed = "Emergencies that no other department has reviewed yet, by this department's role."
	gauge("emergencies_unreviewed", unreviewed, func(r reading) float64 { return float64(r.backlog.emergencies.requester.Load()) }, "side", "requester")
	gauge("emergencies_unreviewed", unreviewed, func(r reading) float64 { return float64(r.backlog.emergencies.holder.Load()) }, "side", "holder")
	gauge("emergencies_unreviewed", unreviewed, func(r reading) float64 { return float64(r.backlog.emergencies.others.Load()) }, "side", "others")
	gauge("emergencies_doubted", "Emergencies of this department, or at its data, that one other department alone finds unjustified.", func(r reading) float64 { return float64(r.backlog.emergencies.doubted.Load()) })
	gauge("emergency_right_suspended", "1 while this department may not use emergencies.", func(r reading) float64 { return flag(r.backlog.emergencies.suspended.Load()) })
	gauge("notices_undelivered", "Notices that have not been delivered yet.",
		func(r reading) float64 { return float64(r.owed.Due) }, "state", "due")
	gauge("notices_undelivered", "Notices that have not been delivered yet.",
		func(r reading) float64 { return float64(r.owed.Deferred) }, "state", "deferred")
	gauge("notices_oldest_due_seconds", "Age of the oldest due notice; 0 if none is due.", func(r reading) float64 {
		if r.owed.Oldest.IsZero() {
			return 0
		}
		return max(0, r.now.Sub(r.owed.Oldest).Seconds())
	})
	gauge("consents_unconfirmed", "Consents that this department must confirm with their subjects.",
		func(r reading) float64 { return float64(r.owed.Unheard.All) })
	gauge("consents_unconfirmed_late",
		"Consents whose confirmation is overdue.", func(r reading) float64 { return float64(r.owed.Unheard.Late) })
	const lapsing = "Licences requested in the last seven days that have expired or expire within seven days."
	gauge("licences_lapsing", lapsing, func(r reading) float64 { return float64(r.backlog.licences.soon.Load()) }, "state", "soon")
	gauge("licences_lapsing", lapsing, func(r reading) float64 { return float64(r.backlog.licences.ended.Load()) }, "state", "ended")
	gauge("source_silent",
		"1 while a data source is not responding correctly.", func(r reading) float64 { return flag(r.silent) })
	gauge("disk_free_bytes", "Free disk space, in bytes.", func(r reading) float64 { return float64(r.free) })
	gauge("backup_last_success_timestamp_seconds", "Start of the last successful backup, Unix time; 0 if none.",
		func(reading) float64 { return unix(n.monitor.LastBackup()) })
	gauge("ledger_bytes", "Length of the store's files in bytes.", func(r reading) float64 { return float64(r.store.Bytes) })
	gauge("ledger_sealed_entries",
		"Entries in immutable shards.", func(r reading) float64 { return float64(r.store.Sealed) })
	gauge("bbolt_free_pages", "Pages of the store's file that can be used again.", func(r reading) float64 { return float64(r.store.FreePages) })
	gauge("bbolt_open_readers", "Read transactions open on the store.", func(r reading) float64 { return float64(r.store.Readers) })
	counter("bbolt_commits_total", "Transactions committed to the store, each one fsynced.", func(r reading) float64 { return float64(r.store.Commits) })
	for outcome, read := range map[string]func(channel.Stats) uint64{
		"ok": func(s channel.Stats) uint64 { return s.OK }, "protocol": func(s channel.Stats) uint64 { return s.Protocol },
		"identity": func(s channel.Stats) uint64 { return s.Identity }, "not_admitted": func(s channel.Stats) uint64 { return s.NotAdmitted },
		"too_many": func(s channel.Stats) uint64 { return s.TooMany },
		"refused":  func(s channel.Stats) uint64 { return s.Refused }, "timeout": func(s channel.Stats) uint64 { return s.TimedOut },
		"shed": func(s channel.Stats) uint64 { return s.Shed }, "failed": func(s channel.Stats) uint64 { return s.Failed },
	} {
		add(prometheus.CounterValue, "channel_handshakes_total", "Handshakes with other nodes, both ways, by how they ended.",
			func(r reading) float64 { return float64(read(r.channel)) }, "outcome", outcome)
	}
	cryptoFigures(add)
	gauge("channel_connections",
		"Open connections to other nodes.", func(r reading) float64 { return float64(r.channel.Open) })
	for _, kind := range append(governance.BundleKinds(), rule.KindMatters) {
		gauge("rules_not_after_timestamp_seconds",
			"Expiry of this department's signed rules, Unix time; 0 if none are in effect.",
			func(r reading) float64 { return float64(r.rules[kind]) }, "kind", string(kind))
	}
	gauge("systems_not_after_timestamp_seconds",
		"Earliest expiry of a calling system's access, Unix time; 0 without systems.",
		func(r reading) float64 { return unix(r.systems) })
	gauge("calendar_not_after_timestamp_seconds", "Start of the first year without a holiday calendar, Unix time.",
		func(r reading) float64 { return unix(r.calendar) })
	gauge("person_crl_not_after_timestamp_seconds",
		"Earliest expiry of a CRL for personal certificates, Unix time; 0 without CRLs.",
		func(r reading) float64 { return unix(r.people.Ends()) })
	for name, end := range map[string]func(*host.Identity) time.Time{
		"sign": func(id *host.Identity) time.Time { return id.Credentials.Load().Sign.NotAfter },
		"enc":  func(id *host.Identity) time.Time { return id.Credentials.Load().Enc.NotAfter },
		"web":  func(id *host.Identity) time.Time { return id.Web.Load().Leaf.NotAfter },
	} {
		gauge("certificate_not_after_timestamp_seconds", "Expiry of this node's certificate, Unix time.",
			func(r reading) float64 { return float64(end(r.id).Unix()) }, "cert", name)
	}
	return s
}

type (
	addGauge   func(name, help string, read func(reading) float64, label ...string)
	addCounter func(name, help string, read func(reading) float64, label ...string)
)

func ledgerFigures(gauge addGauge, counter addCounter) {
	gauge("ledger_records_left", "Legal bases and cases that this department may still register today.",
		func(r reading) float64 { return float64(r.ledger.RecordsLeft) })
	gauge("ledger_entries", "Leaves applied on this node.", func(r reading) float64 { return float64(r.ledger.Size) })
	gauge("ledger_applied_index", "Position in the replicated log applied on this node.", func(r reading) float64 { return float64(r.ledger.Applied) })
	gauge("ledger_verified_entries", "Leaves whose author this node has itself verified.", func(r reading) float64 { return float64(r.ledger.Verified) })
	gauge("ledger_verified_lag_entries", "Leaves applied and not yet verified.", func(r reading) float64 { return float64(r.ledger.Size - r.ledger.Verified) })
	gauge("ledger_index_lag_entries",
		"Verified entries that the search index lacks after a start; searches fail until this is 0.",
		func(r reading) float64 { return float64(r.indexLag) })
	gauge("ledger_cosigned_entries", "Leaves covered by a checkpoint with a quorum of cosignatures.", func(r reading) float64 { return float64(r.ledger.CosignedSize) })
	gauge("ledger_cosigned_lag_entries", "Leaves applied and not yet covered by a cosigned checkpoint.", func(r reading) float64 {
		return float64(r.ledger.Size - min(r.ledger.Size, r.ledger.CosignedSize))
	})
	gauge("ledger_checkpoint_timestamp_seconds", "When this node accepted the newest cosigned checkpoint, Unix time; 0 before the first.", func(r reading) float64 { return unix(r.ledger.CosignedTime) })
	gauge("ledger_lagging_witnesses", "Members that have not cosigned a checkpoint for over a minute.",
		func(r reading) float64 { return float64(len(r.ledger.Lagging)) })
	gauge("ledger_halted", "1 when this node's ledger has halted: it releases and cosigns nothing.", func(r reading) float64 { return flag(r.ledger.Halted) })
	counter("ledger_verification_failures_total", "Frames with an invalid signature or certificate.",
		func(r reading) float64 { return float64(r.ledger.VerifyFailures) })
	counter("ledger_split_views_total", "Tree heads with a quorum of cosignatures that contradict this node's own: a fork.", func(r reading) float64 { return float64(r.ledger.SplitViews) })
	counter("ledger_refused_heads_total", "Tree heads that this node was asked to cosign and that contradict its own.", func(r reading) float64 { return float64(r.ledger.RefusedHeads) })
	counter("ledger_contradictions_total", "Tree heads with a member's cosignature that contradict this node's own or another that it was shown.", func(r reading) float64 { return float64(r.ledger.Contradictions) })
	gauge("ledger_fork_files", "Fork files kept: pairs of signed tree heads that contradict each other.", func(r reading) float64 { return float64(r.ledger.Forks) })
	gauge("ledger_convicted_departments", "Departments whose signature is under both heads of a fork file.", func(r reading) float64 { return float64(r.ledger.Convicted) })
	counter("ledger_set_backs_total",
		"Cosignatures of this node that peers have but its own disk lacks: a disk rollback.",
		func(r reading) float64 { return float64(r.ledger.SetBacks) })
	counter("ledger_backdated_entries_total", "Entries that ledger time dates more than five seconds before their author wrote them.", func(r reading) float64 { return float64(r.ledger.Backdated) })
	counter("ledger_given_up_entries_total", "Entries of this department that could not be recorded within eight seconds.", func(r reading) float64 { return float64(r.ledger.GivenUp) })
	counter("ledger_conflicts_total", "Entry ids used again for other content.", func(r reading) float64 { return float64(r.ledger.Conflicts) })
	for _, p := range ledger.Pressures() {
		counter("ledger_busy_total", "Entries and frames refused because of back pressure, by cause.",
			func(r reading) float64 { return float64(r.ledger.Busy[p]) },
			"pressure", string(p))
	}
	counter("ledger_late_frames_total",
		"Frames committed but not applied, because the leader's time was not witnessed.",
		func(r reading) float64 { return float64(r.ledger.LateFrames) })
	gauge("ledger_witnessed_timestamp_seconds", "Newest time that a quorum or the authority has witnessed, Unix time; 0 before the first leaf.", func(r reading) float64 { return unix(r.ledger.Witnessed) })
	counter("crypto_engine_mismatch_total", "Signatures on which the two engines disagreed.", func(r reading) float64 { return float64(r.ledger.EngineMismatches) })
}

func raftFigures(gauge addGauge, counter addCounter) {
	for _, state := range []string{"Follower", "Candidate", "Leader", "Shutdown"} {
		gauge("raft_state", "1 for the state this node's Raft is in.", func(r reading) float64 { return flag(r.replica.State == state) },
			"state", strings.ToLower(state))
	}
	gauge("raft_leader", "1 when this node knows a leader.", func(r reading) float64 { return flag(r.replica.Leader != "") })
	gauge("raft_term", "Raft term.", func(r reading) float64 { return float64(r.replica.Term) })
	gauge("raft_commit_index", "Last committed position known here.", func(r reading) float64 { return float64(r.replica.CommitIndex) })
	gauge("raft_applied_index", "Last position handed to the ledger.", func(r reading) float64 { return float64(r.replica.Applied) })
	gauge("raft_last_contact_seconds", "Time since the last contact with the leader; 0 on the leader.",
		func(r reading) float64 { return r.replica.LastContact.Seconds() })
	gauge("raft_peers", "Servers in the Raft configuration.", func(r reading) float64 { return float64(r.replica.Voters) }, "suffrage", "voter")
	gauge("raft_peers", "Servers in the Raft configuration.", func(r reading) float64 { return float64(r.replica.Replicas) }, "suffrage", "nonvoter")
	gauge("raft_unsigned_voters", "Voters that no signed member entry names.", func(r reading) float64 { return float64(len(r.replica.Unsigned)) })
	gauge("raft_unpromoted_voters", "Members signed as voters that have no vote yet.", func(r reading) float64 { return float64(len(r.replica.Unpromoted)) })
	gauge("raft_log_write_seconds", "Mean time of the latest writes to the Raft log, each one fsynced.", func(r reading) float64 { return r.replica.LogWrite.Seconds() })
	gauge("raft_log_entries", "Entries kept in the Raft log; a snapshot replaces earlier ones.",
		func(r reading) float64 { return float64(r.replica.LogEntries) })
	counter("raft_snapshots_total", "Raft snapshots created here or installed from the leader.",
		func(r reading) float64 { return float64(r.replica.Snapshots) })
	counter("raft_fetches_total", "Times that this node fetched the ledger from others up to a snapshot.", func(r reading) float64 { return float64(r.replica.Fetched) })
	counter("raft_yielded_total", "Times that this node handed leadership over because its disk was slow.", func(r reading) float64 { return float64(r.replica.Yielded) })
	counter("raft_batches_total", "Commands committed here as leader.", func(r reading) float64 { return float64(r.replica.Batches) })
	counter("raft_busy_total", "Frames refused because the leader's queue was full.", func(r reading) float64 { return float64(r.replica.Busy) })
	counter("raft_refused_frames_total", "Frames refused before they were proposed.", func(r reading) float64 { return float64(r.replica.RefusedFrames) })
	counter("raft_refused_peers_total", "Raft connections refused.", func(r reading) float64 { return float64(r.replica.RefusedPeers) })
	counter("raft_refused_messages_total",
		"Raft messages refused: wrong sender, invalid snapshot or malformed entries.",
		func(r reading) float64 { return float64(r.replica.RefusedRPCs) })
}

// cryptoFigures tells what this node's answers cost: operations and, where their
// price goes by length, bytes.
func cryptoFigures(add func(kind prometheus.ValueType, name, help string, read func(reading) float64, label ...string)) {
	for operation, read := range map[string]func(*host.Identity) uint64{
		"sign": func(id *host.Identity) uint64 { return id.Counts.Engine.Signed.Load() }, "verify": func(id *host.Identity) uint64 { return id.Counts.Engine.Verified.Load() },
		"verify_again": func(id *host.Identity) uint64 { return id.Counts.Second.Verified.Load() },
		"encrypt":      func(id *host.Identity) uint64 { return id.Counts.Engine.Encrypted.Load() }, "decrypt": func(id *host.Identity) uint64 { return id.Counts.Engine.Decrypted.Load() },
		"hash": func(id *host.Identity) uint64 { return id.Counts.Engine.Hashed.Load() }, "seal": func(id *host.Identity) uint64 { return id.Counts.Engine.Sealed.Load() },
	} {
		add(prometheus.CounterValue, "crypto_operations_total", "Operations of SM2, SM3 and SM4 on messages, entries and materials.",
			func(r reading) float64 { return float64(read(r.id)) }, "operation", operation)
	}
	for operation, read := range map[string]func(reading) uint64{
		"hash": func(r reading) uint64 { return r.id.Counts.Engine.HashedBytes.Load() }, "seal": func(r reading) uint64 { return r.id.Counts.Engine.SealedBytes.Load() },
		"channel": func(r reading) uint64 { return r.channel.Bytes },
	} {
		add(prometheus.CounterValue, "crypto_bytes_total", "Bytes hashed, sealed or opened, and carried by channels to and from other nodes.",
			func(r reading) float64 { return float64(read(r)) }, "operation", operation)
	}
}

// unix is t in seconds, 0 for the zero time.
func unix(t time.Time) float64 {
	if t.IsZero() {
		return 0
	}
	return float64(t.UnixMilli()) / 1000
}

func flag(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// sourceFigures declares the metrics about loaded data, summed over all items.
func sourceFigures(gauge func(name, help string, read func(reading) float64, label ...string)) {
	sum := func(of func(source.Report) float64) func(reading) float64 {
		return func(r reading) (total float64) {
			for _, report := range r.sources {
				total += of(report)
			}
			return total
		}
	}
	gauge("source_rows", "Rows in the loaded exports and database scans.",
		sum(func(r source.Report) float64 { return float64(r.Rows) }))
	gauge("source_items_unreliable", "Items for which some requests are denied because of the loaded data.",
		sum(func(r source.Report) float64 { return flag(r.Error == "" && !r.Reliable()) }))
	gauge("source_items_held", "Items whose data is empty, has shrunk sharply or is being reloaded.",
		sum(func(r source.Report) float64 { return flag(r.Held) }))
	for _, kind := range []source.FindingKind{
		source.Repaired, source.Quarantined, source.Unidentified, source.Duplicate, source.BadCell, source.Doubtful,
	} {
		gauge("source_findings", "Irregular rows and cells in the loaded exports and database scans.",
			sum(func(r source.Report) float64 { return float64(r.Count(kind)) }), "kind", string(kind))
	}
}
