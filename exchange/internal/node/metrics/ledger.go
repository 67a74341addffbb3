package metrics

import (
	"strings"

	"xinqiao/ledger"
	"xinqiao/ledger/replica"
	"xinqiao/ledger/store"
)

// Ledger reports the ledger's progress and faults.
func (s Scrape) Ledger(l ledger.Stats, indexLag uint64) {
	s.Gauge("ledger_records_left", "Legal bases and cases that this department may still register today.",
		float64(l.RecordsLeft))
	s.Gauge("ledger_entries", "Leaves applied on this node.", float64(l.Size))
	s.Gauge("ledger_applied_index", "Position in the replicated log applied on this node.", float64(l.Applied))
	s.Gauge("ledger_verified_entries", "Leaves whose author this node has itself verified.", float64(l.Verified))
	s.Gauge("ledger_verified_lag_entries", "Leaves applied and not yet verified.", float64(l.Size-l.Verified))
	s.Gauge("ledger_index_lag_entries",
		"Verified entries that the search index lacks after a start; searches fail until this is 0.",
		float64(indexLag))
	s.Gauge("ledger_cosigned_entries", "Leaves covered by a checkpoint with a quorum of cosignatures.",
		float64(l.CosignedSize))
	s.Gauge("ledger_cosigned_lag_entries", "Leaves applied and not yet covered by a cosigned checkpoint.",
		float64(l.Size-min(l.Size, l.CosignedSize)))
	s.Gauge("ledger_checkpoint_timestamp_seconds",
		"When this node accepted the newest cosigned checkpoint, Unix time; 0 before the first.",
		Unix(l.CosignedTime))
	s.Gauge("ledger_lagging_witnesses", "Members that have not cosigned a checkpoint for over a minute.",
		float64(len(l.Lagging)))
	s.Gauge("ledger_halted", "1 when this node's ledger has halted: it releases and cosigns nothing.", Bool(l.Halted))
	s.Counter("ledger_verification_failures_total", "Frames with an invalid signature or certificate.",
		float64(l.VerifyFailures))
	s.Counter("ledger_split_views_total",
		"Tree heads with a quorum of cosignatures that contradict this node's own: a fork.", float64(l.SplitViews))
	s.Counter("ledger_refused_heads_total",
		"Tree heads that this node was asked to cosign and that contradict its own.", float64(l.RefusedHeads))
	s.Counter("ledger_contradictions_total",
		"Tree heads with a member's cosignature that contradict this node's own or another that it was shown.",
		float64(l.Contradictions))
	s.Gauge("ledger_fork_files", "Fork files kept: pairs of signed tree heads that contradict each other.",
		float64(l.Forks))
	s.Gauge("ledger_convicted_departments", "Departments whose signature is under both heads of a fork file.",
		float64(l.Convicted))
	s.Counter("ledger_set_backs_total",
		"Cosignatures of this node that peers have but its own disk lacks: a disk rollback.", float64(l.SetBacks))
	s.Counter("ledger_backdated_entries_total",
		"Entries that ledger time dates more than five seconds before their author wrote them.",
		float64(l.Backdated))
	s.Counter("ledger_given_up_entries_total",
		"Entries of this department that could not be recorded within eight seconds.", float64(l.GivenUp))
	s.Counter("ledger_conflicts_total", "Entry ids used again for other content.", float64(l.Conflicts))
	for _, p := range ledger.Pressures() {
		s.Counter("ledger_busy_total", "Entries and frames refused because of back pressure, by cause.",
			float64(l.Busy[p]), "pressure", string(p))
	}
	s.Counter("ledger_late_frames_total",
		"Frames committed but not applied, because the leader's time was not witnessed.", float64(l.LateFrames))
	s.Gauge("ledger_witnessed_timestamp_seconds",
		"Newest time that a quorum or the authority has witnessed, Unix time; 0 before the first leaf.",
		Unix(l.Witnessed))
	s.Counter("crypto_engine_mismatch_total", "Signatures on which the two engines disagreed.",
		float64(l.EngineMismatches))
}

// Raft reports the state of replication.
func (s Scrape) Raft(r replica.Stats) {
	for _, state := range []string{"Follower", "Candidate", "Leader", "Shutdown"} {
		s.Gauge("raft_state", "1 for the state this node's Raft is in.", Bool(r.State == state), "state",
			strings.ToLower(state))
	}
	s.Gauge("raft_leader", "1 when this node knows a leader.", Bool(r.Leader != ""))
	s.Gauge("raft_term", "Raft term.", float64(r.Term))
	s.Gauge("raft_commit_index", "Last committed position known here.", float64(r.CommitIndex))
	s.Gauge("raft_applied_index", "Last position handed to the ledger.", float64(r.Applied))
	s.Gauge("raft_last_contact_seconds", "Time since the last contact with the leader; 0 on the leader.",
		r.LastContact.Seconds())
	s.Gauge("raft_peers", "Servers in the Raft configuration.", float64(r.Voters), "suffrage", "voter")
	s.Gauge("raft_peers", "Servers in the Raft configuration.", float64(r.Replicas), "suffrage", "nonvoter")
	s.Gauge("raft_unsigned_voters", "Voters that no signed member entry names.", float64(len(r.Unsigned)))
	s.Gauge("raft_unpromoted_voters", "Members signed as voters that have no vote yet.", float64(len(r.Unpromoted)))
	s.Gauge("raft_log_write_seconds", "Mean time of the latest writes to the Raft log, each one fsynced.",
		r.LogWrite.Seconds())
	s.Gauge("raft_log_entries", "Entries kept in the Raft log; a snapshot replaces earlier ones.",
		float64(r.LogEntries))
	s.Counter("raft_snapshots_total", "Raft snapshots created here or installed from the leader.", float64(r.Snapshots))
	s.Counter("raft_fetches_total", "Times that this node fetched the ledger from others up to a snapshot.",
		float64(r.Fetched))
	s.Counter("raft_yielded_total", "Times that this node handed leadership over because its disk was slow.",
		float64(r.Yielded))
	s.Counter("raft_batches_total", "Commands committed here as leader.", float64(r.Batches))
	s.Counter("raft_busy_total", "Frames refused because the leader's queue was full.", float64(r.Busy))
	s.Counter("raft_refused_frames_total", "Frames refused before they were proposed.", float64(r.RefusedFrames))
	s.Counter("raft_refused_peers_total", "Raft connections refused.", float64(r.RefusedPeers))
	s.Counter("raft_refused_messages_total",
		"Raft messages refused: wrong sender, invalid snapshot or malformed entries.", float64(r.RefusedRPCs))
}

// Store reports the size and use of the database.
func (s Scrape) Store(db store.Stats) {
	s.Gauge("ledger_bytes", "Length of the store's files in bytes.", float64(db.Bytes))
	s.Gauge("ledger_sealed_entries", "Entries in immutable shards.", float64(db.Sealed))
	s.Gauge("bbolt_free_pages", "Pages of the store's file that can be used again.", float64(db.FreePages))
	s.Gauge("bbolt_open_readers", "Read transactions open on the store.", float64(db.Readers))
	s.Counter("bbolt_commits_total", "Transactions committed to the store, each one fsynced.", float64(db.Commits))
}
