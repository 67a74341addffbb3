# The faults that each dashboard panel exists for, by dashboard and English title. TestDashboardPanels reads this.
#
# input:  a series, its value until minute 10, and its value from then on. "3/s" is a counter's rate. A series can be
#         "absent" at first, or become "stale". It belongs to the node of minzheng unless it names an instance.
# before: the legends and values that the panel shows at minute 10
# after:  the same at minute 20

overview/Scraped nodes:
  - fault: the node dies
    input:
      - up 1 0
    before: {"minzheng": 1}
    after: {"minzheng": 0}
  - fault: one of two hosts dies, beside a target without a department
    input:
      - up{instance="10.1.0.2:8443", department="minzheng"} 1 0
      - up{instance="10.1.0.3:8443"} 1 1
    before: {"minzheng @ 10.1.0.1:8443": 1, "minzheng @ 10.1.0.2:8443": 1, "10.1.0.3:8443": 1}
    after: {"minzheng @ 10.1.0.1:8443": 1, "minzheng @ 10.1.0.2:8443": 0, "10.1.0.3:8443": 1}

overview/Members:
  - fault: a member dies
    input:
      - xinqiao_member_up{member="gongan"} 1 0
    before: {"gongan": 1}
    after: {"gongan": 0}

overview/Readiness:
  - fault: there is no leader
    input:
      - xinqiao_ready{check="leader"} 1 0
      - xinqiao_ready{check="keys"} 1 1
    before: {"minzheng": 1}
    after: {"minzheng, failing check: leader": 0}

overview/Spare nodes:
  - fault: the quorum is lost
    input:
      - xinqiao_failure_tolerance 1 -2
    before: {"minzheng": 1}
    after: {"minzheng": -1}

overview/Sick members:
  - fault: a disk hangs
    input:
      - xinqiao_member_sick{member="gongan", fault="disk"} 0 1
    before: {"Faults": 0}
    after: {"gongan: disk": 1}
  - fault: a member is unreachable
    input:
      - xinqiao_member_sick{member="gongan", fault="disk"} 0 0
      - xinqiao_member_up{member="gongan"} 1 0
    before: {"Faults": 0}
    after: {"gongan": -2}

overview/Standby:
  - fault: the standby is lost
    input:
      - xinqiao_standby_active 1 1
      - xinqiao_standby_paired 1 0
      - xinqiao_raft_leader 1 1
    before: {"minzheng": 3}
    after: {"minzheng": 1}

overview/Raft state:
  - fault: an election does not end
    input:
      - xinqiao_raft_state{state="follower"} 1 0
      - xinqiao_raft_state{state="candidate"} 0 1
    before: {"minzheng: follower": 1}
    after: {"minzheng: candidate": 1}

overview/Versions:
  - fault: a member returns to an older release
    input:
      - xinqiao_member_version_info{member="gongan", version="0.4.0"} 1 stale
      - xinqiao_member_version_info{member="gongan", version="0.3.0"} absent 1
    before: {"gongan: 0.4.0": 1}
    after: {"gongan: 0.3.0": 1}

overview/Last backup:
  - fault: no backup is recorded
    input:
      - xinqiao_backup_last_success_timestamp_seconds 60 0
    before: {"minzheng": 540}
    after: {"minzheng": -1}

overview/Certificate validity:
  - fault: a certificate expires within 30 days
    input:
      - xinqiao_certificate_not_after_timestamp_seconds{cert="web"} 2592900 2592900
      - xinqiao_certificate_not_after_timestamp_seconds{cert="sign"} 9000000 9000000
    before: {"minzheng": 2592300}
    after: {"minzheng": 2591700}

overview/Syslog backlog:
  - fault: the collector is down
    input:
      - xinqiao_syslog_oldest_seconds 0 700
    before: {"minzheng": 0}
    after: {"minzheng": 700}

overview/Next expiry:
  - fault: the roster expires within 30 days
    input:
      - xinqiao_expiry_timestamp_seconds{kind="roster"} 2592900 2592900
      - xinqiao_expiry_timestamp_seconds{kind="person-crl"} 900 900
    before: {"minzheng roster": 2592300}
    after: {"minzheng roster": 2591700}

overview/API requests:
  - fault: the callers stop
    input:
      - xinqiao_api_requests_total{route="/api/v1/exchanges", status="200"} 5/s 0/s
    before: {"minzheng": 5}
    after: {"minzheng": 0}

overview/Member lag:
  - fault: a member falls behind
    input:
      - xinqiao_member_lag_entries{member="gongan"} 0 900
    before: {"gongan": 0}
    after: {"gongan": 900}

overview/Free disk space:
  - fault: the disk fills
    input:
      - xinqiao_disk_free_bytes 9000000 1000
    before: {"minzheng": 9000000}
    after: {"minzheng": 1000}

overview/Peer connections:
  - fault: the node is cut off
    input:
      - xinqiao_channel_connections 4 0
    before: {"minzheng": 4}
    after: {"minzheng": 0}

overview/CPU:
  - fault: the node uses both cores
    input:
      - process_cpu_seconds_total 0/s 2/s
    before: {"minzheng": 0}
    after: {"minzheng": 2}

overview/Memory:
  - fault: memory grows
    input:
      - process_resident_memory_bytes 1000000 9000000
    before: {"minzheng": 1000000}
    after: {"minzheng": 9000000}

overview/Paired with a standby:
  - fault: the standby is lost
    input:
      - xinqiao_standby_active 1 1
      - xinqiao_standby_paired 1 0
      - xinqiao_raft_leader 1 1
    before: {"minzheng": 1}
    after: {"minzheng": 0}

exchange/Data sources:
  - fault: a load is held
    input:
      - xinqiao_source_silent 0 0
      - xinqiao_source_items_held 0 1
      - xinqiao_source_items_unreliable 0 1
      - xinqiao_item_held{item="civil/marriage"} 0 1
      - xinqiao_item_source_failing{item="civil/marriage"} 0 0
      - xinqiao_item_failures_total{item="civil/marriage"} 0/s 1/s
    before: {"minzheng": 3}
    after: {"minzheng": 1}
  - fault: a probe fails
    input:
      - xinqiao_source_silent 0 1
      - xinqiao_source_items_held 0 0
      - xinqiao_source_items_unreliable 0 0
      - xinqiao_item_held{item="civil/marriage"} 0 0
      - xinqiao_item_source_failing{item="civil/marriage"} 0 1
      - xinqiao_item_failures_total{item="civil/marriage"} 0/s 0/s
    before: {"minzheng": 3}
    after: {"minzheng": 0}
  - fault: requests fail although the probe passes
    input:
      - xinqiao_source_silent 0 0
      - xinqiao_source_items_held 0 0
      - xinqiao_source_items_unreliable 0 0
      - xinqiao_item_held{item="civil/marriage"} 0 0
      - xinqiao_item_source_failing{item="civil/marriage"} 0 0
      - xinqiao_item_failures_total{item="civil/marriage"} 0/s 1/s
    before: {"minzheng": 3}
    after: {"minzheng": 0}
  - fault: rows are damaged
    input:
      - xinqiao_source_silent 0 0
      - xinqiao_source_items_held 0 0
      - xinqiao_source_items_unreliable 0 1
      - xinqiao_item_held{item="civil/marriage"} 0 0
      - xinqiao_item_source_failing{item="civil/marriage"} 0 0
      - xinqiao_item_failures_total{item="civil/marriage"} 0/s 0/s
    before: {"minzheng": 3}
    after: {"minzheng": 2}
  - fault: a node without sources is too sick to report
    input:
      - xinqiao_source_silent 0 stale
      - xinqiao_item_held{item="(other)"} 0 stale
    before: {"minzheng": 4}
    after: {"minzheng": -2}

exchange/Held or failing items:
  - fault: one item is held and another fails
    input:
      - xinqiao_item_held{item="civil/marriage"} 0 1
      - xinqiao_item_held{item="civil/funeral"} 0 0
      - xinqiao_item_source_failing{item="civil/funeral"} 0 1
    before: {"minzheng ": 0}
    after: {"minzheng civil/marriage": 1, "minzheng civil/funeral": 2}

exchange/Error budget left:
  - fault: a source fails
    input:
      - xinqiao_peer_exchanges_total{role="holder", peer="gongan", result="success"} 1/s 0/s
      - xinqiao_peer_exchanges_total{role="holder", peer="gongan", result="failure"} 0/s 1/s
      - xinqiao_peer_exchanges_total{role="requester", peer="gongan", result="success"} 0/s 0/s
      - xinqiao_peer_exchanges_total{role="requester", peer="gongan", result="failure"} 0/s 0/s
    before: {"minzheng holder": 1, "minzheng requester": -1}
    after: {"minzheng holder": 0, "minzheng requester": -1}

exchange/Burn rate:
  - fault: a source fails
    input:
      - xinqiao_peer_exchanges_total{role="holder", peer="gongan", result="success"} 1/s 0/s
      - xinqiao_peer_exchanges_total{role="holder", peer="gongan", result="failure"} 0/s 1/s
    before: {"minzheng as holder": 0}
    after: {"minzheng as holder": 88.889}

exchange/Failures by peer:
  - fault: one holder fails
    input:
      - xinqiao_peer_exchanges_total{role="requester", peer="gongan", result="success"} 4/s 1/s
      - xinqiao_peer_exchanges_total{role="requester", peer="gongan", result="failure"} 0/s 3/s
      - xinqiao_peer_exchanges_total{role="requester", peer="zhujian", result="success"} 1/s 1/s
      - xinqiao_peer_exchanges_total{role="requester", peer="zhujian", result="failure"} 0/s 0/s
    before: {"minzheng as requester, with gongan": 0, "minzheng as requester, with zhujian": 0}
    after: {"minzheng as requester, with gongan": 0.75, "minzheng as requester, with zhujian": 0}

exchange/Latency by peer, p95:
  - fault: a holder is slow
    input:
      - xinqiao_peer_exchange_seconds_bucket{role="requester", peer="gongan", le="0.1"} 1/s 0/s
      - xinqiao_peer_exchange_seconds_bucket{role="requester", peer="gongan", le="2.5"} 1/s 0/s
      - xinqiao_peer_exchange_seconds_bucket{role="requester", peer="gongan", le="10"} 1/s 1/s
      - xinqiao_peer_exchange_seconds_bucket{role="requester", peer="gongan", le="+Inf"} 1/s 1/s
    before: {"minzheng as requester, with gongan": 0.095}
    after: {"minzheng as requester, with gongan": 9.625}

exchange/Failures by item:
  - fault: one source fails
    input:
      - xinqiao_item_failures_total{item="civil/marriage"} 0/s 2/s
      - xinqiao_item_failures_total{item="civil/funeral"} 0/s 0/s
    before: {"minzheng ": 0}
    after: {"minzheng civil/marriage": 2}

exchange/Exchanges by outcome:
  - fault: requests are denied
    input:
      - xinqiao_exchanges_total{outcome="denied"} 0/s 3/s
    before: {"denied": 0}
    after: {"denied": 3}

exchange/API requests by status:
  - fault: requests fail
    input:
      - xinqiao_api_requests_total{route="/api/v1/exchanges", status="503"} 0/s 3/s
    before: {"503": 0}
    after: {"503": 3}

exchange/API errors:
  - fault: requests fail
    input:
      - xinqiao_api_requests_total{route="/api/v1/exchanges", status="200"} 4/s 3/s
      - xinqiao_api_requests_total{route="/api/v1/exchanges", status="503"} 0/s 1/s
    before: {"minzheng": 0}
    after: {"minzheng": 0.25}

exchange/API latency, p95:
  - fault: a route is slow
    input:
      - xinqiao_api_request_seconds_bucket{route="/api/v1/exchanges", le="0.1"} 1/s 0/s
      - xinqiao_api_request_seconds_bucket{route="/api/v1/exchanges", le="2.5"} 1/s 0/s
      - xinqiao_api_request_seconds_bucket{route="/api/v1/exchanges", le="10"} 1/s 1/s
      - xinqiao_api_request_seconds_bucket{route="/api/v1/exchanges", le="+Inf"} 1/s 1/s
    before: {"/api/v1/exchanges": 0.095}
    after: {"/api/v1/exchanges": 9.625}

exchange/Decision time, p95:
  - fault: a source is slow
    input:
      - xinqiao_exchange_decision_seconds_bucket{le="0.1"} 1/s 0/s
      - xinqiao_exchange_decision_seconds_bucket{le="2.5"} 1/s 0/s
      - xinqiao_exchange_decision_seconds_bucket{le="10"} 1/s 1/s
      - xinqiao_exchange_decision_seconds_bucket{le="+Inf"} 1/s 1/s
    before: {"minzheng": 0.095}
    after: {"minzheng": 9.625}

exchange/Recording time, p95:
  - fault: the ledger is slow
    input:
      - xinqiao_ledger_append_seconds_bucket{le="0.1"} 1/s 0/s
      - xinqiao_ledger_append_seconds_bucket{le="2.5"} 1/s 0/s
      - xinqiao_ledger_append_seconds_bucket{le="10"} 1/s 1/s
      - xinqiao_ledger_append_seconds_bucket{le="+Inf"} 1/s 1/s
    before: {"minzheng": 0.095}
    after: {"minzheng": 9.625}

exchange/Queued jobs:
  - fault: acknowledgements pile up
    input:
      - xinqiao_queue_depth{queue="ack"} 0 500
    before: {"ack": 0}
    after: {"ack": 500}

exchange/Undelivered notices:
  - fault: nobody fetches the notices
    input:
      - xinqiao_notices_undelivered{state="due"} 0 40
    before: {"due": 0}
    after: {"due": 40}

exchange/Source findings:
  - fault: an export has duplicates
    input:
      - xinqiao_source_findings{kind="duplicate"} 0 12
    before: {"duplicate": 0}
    after: {"duplicate": 12}

exchange/Open misuse flags:
  - fault: a flag is raised
    input:
      - xinqiao_review_flags_open{rule="off-hours"} 0 1
    before: {"off-hours": 0}
    after: {"off-hours": 1}

ledger/Integrity:
  - fault: the ledger forks
    input:
      - xinqiao_ledger_halted 0 1
      - xinqiao_ledger_fork_files 0 1
      - xinqiao_ledger_split_views_total 0 1
      - xinqiao_ledger_verification_failures_total 0 0
    before: {"minzheng": 0}
    after: {"minzheng": 3}

ledger/Cosigning:
  - fault: a member dies on an idle ledger, and the quorum is lost
    input:
      - xinqiao_member_up{member="gongan"} 1 0
      - xinqiao_member_can_cosign{member="gongan"} 1 stale
      - xinqiao_member_cosign_lagging{member="gongan"} 0 0
      - xinqiao_member_cosign_lagging{member="minzheng"} 0 0
      - xinqiao_ready{check="cosigning"} 1 0
    before: {"gongan": 1, "minzheng": 1}
    after: {"gongan": -3, "minzheng": -1}
  - fault: a member has lost its key
    input:
      - xinqiao_member_up{member="gongan"} 1 1
      - xinqiao_member_can_cosign{member="gongan"} 1 0
      - xinqiao_member_cosign_lagging{member="gongan"} 0 0
      - xinqiao_member_cosign_lagging{member="minzheng"} 0 0
      - xinqiao_ready{check="cosigning"} 1 1
    before: {"gongan": 1, "minzheng": 1}
    after: {"gongan": -2, "minzheng": 1}
  - fault: a member lags
    input:
      - xinqiao_member_up{member="gongan"} 1 1
      - xinqiao_member_can_cosign{member="gongan"} 1 1
      - xinqiao_member_cosign_lagging{member="gongan"} 0 1
      - xinqiao_member_cosign_lagging{member="minzheng"} 0 0
      - xinqiao_ready{check="cosigning"} 1 1
    before: {"gongan": 1, "minzheng": 1}
    after: {"gongan": 0, "minzheng": 1}

ledger/Entries:
  - fault: the ledger is rolled back
    input:
      - xinqiao_ledger_entries 900 500
    before: {"minzheng": 900}
    after: {"minzheng": 500}

ledger/New entries:
  - fault: nothing is appended
    input:
      - xinqiao_ledger_entries 3/s 0/s
    before: {"minzheng": 3}
    after: {"minzheng": 0}

ledger/Awaiting verification:
  - fault: verification stalls
    input:
      - xinqiao_ledger_verified_lag_entries 0 800
    before: {"minzheng": 0}
    after: {"minzheng": 800}

ledger/Awaiting a checkpoint:
  - fault: nobody cosigns
    input:
      - xinqiao_ledger_cosigned_lag_entries 0 800
    before: {"minzheng": 0}
    after: {"minzheng": 800}

ledger/Checkpoint age:
  - fault: nobody cosigns
    input:
      - xinqiao_ledger_checkpoint_timestamp_seconds 1/s 0/s
    before: {"minzheng": 0}
    after: {"minzheng": 600}

ledger/Raft term:
  - fault: elections follow each other
    input:
      - xinqiao_raft_term 2 9
    before: {"minzheng": 2}
    after: {"minzheng": 9}

ledger/Leader contact:
  - fault: the leader is silent
    input:
      - xinqiao_raft_last_contact_seconds 0.1 45
    before: {"minzheng": 0.1}
    after: {"minzheng": 45}

ledger/Log write time:
  - fault: the disk is slow
    input:
      - xinqiao_raft_log_write_seconds 0.003 0.2
    before: {"minzheng": 0.003}
    after: {"minzheng": 0.2}

ledger/Back-pressure:
  - fault: the queue is full
    input:
      - xinqiao_ledger_busy_total{pressure="queue"} 0/s 7/s
    before: {"queue": 0}
    after: {"queue": 7}

ledger/Store size:
  - fault: the store grows
    input:
      - xinqiao_ledger_bytes 1000000 9000000
    before: {"minzheng": 1000000}
    after: {"minzheng": 9000000}
