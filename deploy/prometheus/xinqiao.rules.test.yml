# promtool test rules xinqiao.rules.test.yml
rule_files: [xinqiao.rules.yml]
evaluation_interval: 15s

tests:
  - name: a dead node is named once, and a restart or another job is no alert
    interval: 15s
    input_series:
      - series: up{instance="gongan:8443", job="xinqiao", department="gongan"}
        values: 1 0x20
      - series: up{instance="minzheng:8443", job="xinqiao", department="minzheng"}
        values: 1 1 0 0 1x17
      - series: up{instance="other:9100", job="node"}
        values: 0x21
      - series: xinqiao_member_up{instance="minzheng:8443", job="xinqiao", department="minzheng", member="gongan"}
        values: 1 0x20
    alert_rule_test:
      - {eval_time: 30s, alertname: XinqiaoNodeDown}
      - eval_time: 45s
        alertname: XinqiaoNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, instance: "gongan:8443", job: xinqiao, department: gongan}
            exp_annotations:
              summary: "Node gongan:8443 is down, or Prometheus cannot reach it"
              summary_zh: "节点 gongan:8443 已停机，或 Prometheus 无法连通"
              runbook: deploy/runbooks/XinqiaoNodeDown.md
      - {eval_time: 5m, alertname: XinqiaoMemberUnreachable}
      - {eval_time: 5m, alertname: XinqiaoNotScraped}

  - name: a Prometheus that scrapes only its own node names a dead peer
    interval: 15s
    input_series:
      - series: up{instance="minzheng:8443", job="xinqiao", department="minzheng"}
        values: 1x21
      - series: xinqiao_member_up{instance="minzheng:8443", job="xinqiao", department="minzheng", member="gongan"}
        values: 1 0x20
      - series: xinqiao_member_up{instance="minzheng:8443", job="xinqiao", department="minzheng", member="zhujian"}
        values: 1x21
    alert_rule_test:
      - {eval_time: 30s, alertname: XinqiaoMemberUnreachable}
      - eval_time: 45s
        alertname: XinqiaoMemberUnreachable
        exp_alerts:
          - exp_labels: {severity: warning, instance: gongan, job: xinqiao, member: gongan}
            exp_annotations:
              summary: "The node of gongan is down, or no monitored node can reach it"
              summary_zh: "gongan 的节点已停机，或受监控的节点均无法连通"
              runbook: deploy/runbooks/XinqiaoMemberUnreachable.md

  - name: a node that is cut off is named, and the members that it cannot reach are not
    interval: 15s
    input_series:
      - series: xinqiao_member_up{instance="gongan:8443", job="xinqiao", department="gongan", member="minzheng"}
        values: 0x20
      - series: xinqiao_member_up{instance="gongan:8443", job="xinqiao", department="gongan", member="zhujian"}
        values: 0x20
      - series: xinqiao_member_up{instance="minzheng:8443", job="xinqiao", department="minzheng", member="gongan"}
        values: 0x20
      - series: xinqiao_member_up{instance="minzheng:8443", job="xinqiao", department="minzheng", member="zhujian"}
        values: 1x20
      - series: xinqiao_member_up{instance="zhujian:8443", job="xinqiao", department="zhujian", member="gongan"}
        values: 0x20
      - series: xinqiao_member_up{instance="zhujian:8443", job="xinqiao", department="zhujian", member="minzheng"}
        values: 1x20
    alert_rule_test:
      - eval_time: 1m
        alertname: XinqiaoMemberUnreachable
        exp_alerts:
          - exp_labels: {severity: warning, instance: gongan, job: xinqiao, member: gongan}
            exp_annotations:
              summary: "The node of gongan is down, or no monitored node can reach it"
              summary_zh: "gongan 的节点已停机，或受监控的节点均无法连通"
              runbook: deploy/runbooks/XinqiaoMemberUnreachable.md

  - name: no target is configured
    interval: 15s
    input_series:
      - series: up{instance="other:9100", job="node"}
        values: 0x20
    alert_rule_test:
      - {eval_time: 45s, alertname: XinqiaoNotScraped}
      - eval_time: 75s
        alertname: XinqiaoNotScraped
        exp_alerts:
          - exp_labels: {severity: critical, instance: none}
            exp_annotations:
              summary: "Prometheus scrapes no Xinqiao node"
              summary_zh: "Prometheus 没有采集任何信桥节点"
              runbook: deploy/runbooks/XinqiaoNotScraped.md

  - name: server errors count; client errors, a small share and a rare failure do not
    interval: 1m
    input_series:
      - series: xinqiao_api_requests_total{instance="minzheng:8443", job="xinqiao", department="minzheng", route="/api/v1/exchanges", status="200"}
        values: 0+90x20
      - series: xinqiao_api_requests_total{instance="minzheng:8443", job="xinqiao", department="minzheng", route="/api/v1/exchanges", status="503"}
        values: 0+10x20
      - series: xinqiao_api_requests_total{instance="zhujian:8443", job="xinqiao", department="zhujian", route="/api/v1/exchanges", status="200"}
        values: 0+50x20
      - series: xinqiao_api_requests_total{instance="zhujian:8443", job="xinqiao", department="zhujian", route="/api/v1/exchanges", status="400"}
        values: 0+49x20
      - series: xinqiao_api_requests_total{instance="zhujian:8443", job="xinqiao", department="zhujian", route="/api/v1/exchanges", status="503"}
        values: 0+1x20
      - series: xinqiao_api_requests_total{instance="gongan:8443", job="xinqiao", department="gongan", route="/api/v1/exchanges", status="503"}
        values: 0 0 1 1 1 1 2 2 2 2 3 3 3
    alert_rule_test:
      - {eval_time: 5m, alertname: XinqiaoAPIErrors}
      - eval_time: 10m
        alertname: XinqiaoAPIErrors
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, department: minzheng}
            exp_annotations:
              summary: "Node minzheng:8443: 10% of API requests fail"
              summary_zh: "节点 minzheng:8443：10% 的接口请求失败"
              runbook: deploy/runbooks/XinqiaoAPIErrors.md

  - name: slow requests count; slow downloads do not
    interval: 1m
    input_series:
      - series: xinqiao_api_request_seconds_bucket{instance="minzheng:8443", job="xinqiao", department="minzheng", route="/api/v1/exchanges", le="2.5"}
        values: 0+90x20
      - series: xinqiao_api_request_seconds_bucket{instance="minzheng:8443", job="xinqiao", department="minzheng", route="/api/v1/exchanges", le="5"}
        values: 0+100x20
      - series: xinqiao_api_request_seconds_bucket{instance="minzheng:8443", job="xinqiao", department="minzheng", route="/api/v1/exchanges", le="+Inf"}
        values: 0+100x20
      - series: xinqiao_api_request_seconds_bucket{instance="zhujian:8443", job="xinqiao", department="zhujian", route="/api/v1/exchanges", le="2.5"}
        values: 0+99x20
      - series: xinqiao_api_request_seconds_bucket{instance="zhujian:8443", job="xinqiao", department="zhujian", route="/api/v1/exchanges", le="5"}
        values: 0+100x20
      - series: xinqiao_api_request_seconds_bucket{instance="zhujian:8443", job="xinqiao", department="zhujian", route="/api/v1/exchanges", le="+Inf"}
        values: 0+100x20
      - series: xinqiao_api_request_seconds_bucket{instance="zhujian:8443", job="xinqiao", department="zhujian", route="/api/v1/exchanges/{id}/files/{field}", le="2.5"}
        values: 0+0x20
      - series: xinqiao_api_request_seconds_bucket{instance="zhujian:8443", job="xinqiao", department="zhujian", route="/api/v1/exchanges/{id}/files/{field}", le="5"}
        values: 0+100x20
      - series: xinqiao_api_request_seconds_bucket{instance="zhujian:8443", job="xinqiao", department="zhujian", route="/api/v1/exchanges/{id}/files/{field}", le="+Inf"}
        values: 0+100x20
    alert_rule_test:
      - {eval_time: 10m, alertname: XinqiaoAPISlow}
      - eval_time: 12m
        alertname: XinqiaoAPISlow
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, department: minzheng}
            exp_annotations:
              summary: "Node minzheng:8443: 5% of API requests take over 3.75s"
              summary_zh: "节点 minzheng:8443：5% 的接口请求耗时超过 3.75s"
              runbook: deploy/runbooks/XinqiaoAPISlow.md

  # The test starts at Unix time 0, so these backups were 26 and 24 hours old then.
  - name: a nightly backup was missed
    interval: 1m
    input_series:
      - series: xinqiao_backup_last_success_timestamp_seconds{instance="minzheng:8443", job="xinqiao", department="minzheng"}
        values: -93600+0x70
      - series: xinqiao_backup_last_success_timestamp_seconds{instance="zhujian:8443", job="xinqiao", department="zhujian"}
        values: -86400+0x70
    alert_rule_test:
      - {eval_time: 59m, alertname: XinqiaoBackupOld}
      - eval_time: 62m
        alertname: XinqiaoBackupOld
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, department: minzheng}
            exp_annotations:
              summary: "Node minzheng:8443 has had no successful backup for over 26 hours"
              summary_zh: "节点 minzheng:8443 已超过 26 小时没有成功备份"
              runbook: deploy/runbooks/XinqiaoBackupOld.md

  - name: findings in the network are one alert for each kind, and a restart is none
    interval: 1m
    input_series:
      - series: xinqiao_overview_findings{instance="a", job="xinqiao", kind="item-held"}
        values: 2x70
      - series: xinqiao_overview_findings{instance="b", job="xinqiao", kind="item-held"}
        values: 2x70
      - series: xinqiao_overview_findings{instance="a", job="xinqiao", kind="unknown"}
        values: 12 12 0x68
    alert_rule_test:
      - {eval_time: 59m, alertname: XinqiaoNetworkNeedsAction}
      - eval_time: 61m
        alertname: XinqiaoNetworkNeedsAction
        exp_alerts:
          - exp_labels: {severity: warning, instance: all-members, job: xinqiao, kind: item-held}
            exp_annotations:
              summary: "The network has 2 findings of the kind item-held; run xinqiao overview"
              summary_zh: "全网有 2 项 item-held 类问题需要处理，请运行 xinqiao overview"
              runbook: deploy/runbooks/XinqiaoNetworkNeedsAction.md

  - name: one node shows that a member has another version
    interval: 1m
    input_series:
      - series: xinqiao_member_version_info{instance="minzheng:8443", job="xinqiao", department="minzheng", member="minzheng", version="0.2.0"}
        values: 1x70
      - series: xinqiao_member_version_info{instance="minzheng:8443", job="xinqiao", department="minzheng", member="zhujian", version="0.2.0"}
        values: 1x70
      - series: xinqiao_member_version_info{instance="minzheng:8443", job="xinqiao", department="minzheng", member="gongan", version="0.1.0"}
        values: 1x70
      - series: xinqiao_member_version_info{instance="zhujian:8443", job="xinqiao", department="zhujian", member="minzheng", version="0.2.0"}
        values: 1x70
      - series: xinqiao_member_version_info{instance="zhujian:8443", job="xinqiao", department="zhujian", member="zhujian", version="0.2.0"}
        values: 1x70
    alert_rule_test:
      - {eval_time: 59m, alertname: XinqiaoVersionSkew}
      - eval_time: 61m
        alertname: XinqiaoVersionSkew
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, department: minzheng}
            exp_annotations:
              summary: "Node minzheng:8443 sees 2 different versions among the members"
              summary_zh: "节点 minzheng:8443 发现各成员运行着 2 个不同的版本"
              runbook: deploy/runbooks/XinqiaoVersionSkew.md

  - name: an election is no alert
    interval: 15s
    input_series:
      - series: xinqiao_raft_leader{instance="minzheng:8443", job="xinqiao"}
        values: 1 0 0 0 1x20
    alert_rule_test:
      - {eval_time: 45s, alertname: XinqiaoNoLeader}
      - {eval_time: 5m, alertname: XinqiaoNoLeader}

  - name: a node without a leader for a minute, the others with one
    interval: 15s
    input_series:
      - series: xinqiao_raft_leader{instance="minzheng:8443", job="xinqiao"}
        values: 1 0x20
      - series: xinqiao_raft_leader{instance="zhujian:8443", job="xinqiao"}
        values: 1x21
    alert_rule_test:
      - {eval_time: 60s, alertname: XinqiaoNoLeader}
      - eval_time: 75s
        alertname: XinqiaoNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, instance: "minzheng:8443", job: xinqiao}
            exp_annotations:
              summary: "Node minzheng:8443 knows no leader: nothing is released"
              summary_zh: "节点 minzheng:8443 不知道谁是主节点：不放行任何数据"
              runbook: deploy/runbooks/XinqiaoNoLeader.md

  - name: a quiet ledger has an old checkpoint and no alert
    interval: 15s
    input_series:
      - series: xinqiao_ledger_cosigned_lag_entries{instance="minzheng:8443"}
        values: 0x40
      - series: xinqiao_ledger_checkpoint_timestamp_seconds{instance="minzheng:8443"}
        values: 0x40
    alert_rule_test:
      - {eval_time: 10m, alertname: XinqiaoCheckpointStale}

  - name: a busy ledger always has entries that wait, and fresh checkpoints
    interval: 15s
    input_series:
      - series: xinqiao_ledger_cosigned_lag_entries{instance="minzheng:8443"}
        values: 5x40
      - series: xinqiao_ledger_checkpoint_timestamp_seconds{instance="minzheng:8443"}
        values: 0+15x40
    alert_rule_test:
      - {eval_time: 10m, alertname: XinqiaoCheckpointStale}

  - name: cosigners gone, entries wait
    interval: 15s
    input_series:
      - series: xinqiao_ledger_cosigned_lag_entries{instance="minzheng:8443"}
        values: 0 3x40
      - series: xinqiao_ledger_checkpoint_timestamp_seconds{instance="minzheng:8443"}
        values: 0x41
    alert_rule_test:
      - {eval_time: 2m, alertname: XinqiaoCheckpointStale}
      - eval_time: 2m15s
        alertname: XinqiaoCheckpointStale
        exp_alerts:
          - exp_labels: {severity: critical, instance: "minzheng:8443"}
            exp_annotations:
              summary: "Node minzheng:8443: 3 entries wait for a cosigned checkpoint"
              summary_zh: "节点 minzheng:8443：3 个条目等待检查点会签"
              runbook: deploy/runbooks/XinqiaoCheckpointStale.md

  - name: nothing is wrong
    interval: 15s
    input_series:
      - series: xinqiao_ledger_verification_failures_total{instance="minzheng:8443"}
        values: 0x40
      - series: xinqiao_ledger_split_views_total{instance="minzheng:8443"}
        values: 0x40
      - series: xinqiao_ledger_halted{instance="minzheng:8443"}
        values: 0x40
      - series: xinqiao_crypto_engine_mismatch_total{instance="minzheng:8443"}
        values: 0x40
    alert_rule_test:
      - {eval_time: 10m, alertname: XinqiaoVerificationFailed}

  - name: one forged frame fires at once, and goes on firing
    interval: 15s
    input_series:
      - series: xinqiao_ledger_verification_failures_total{instance="minzheng:8443"}
        values: 0 1x100
      - series: xinqiao_ledger_halted{instance="minzheng:8443"}
        values: 0x4 1x97
    alert_rule_test:
      - {eval_time: 0s, alertname: XinqiaoVerificationFailed}
      - eval_time: 15s
        alertname: XinqiaoVerificationFailed
        exp_alerts:
          - exp_labels: {severity: critical, instance: "minzheng:8443", kind: signature}
            exp_annotations:
              summary: "Node minzheng:8443: the ledger does not verify (signature)"
              summary_zh: "节点 minzheng:8443：台账未通过验证（signature）"
              runbook: deploy/runbooks/XinqiaoVerificationFailed.md
      - eval_time: 20m
        alertname: XinqiaoVerificationFailed
        exp_alerts:
          - exp_labels: {severity: critical, instance: "minzheng:8443", kind: signature}
            exp_annotations:
              summary: "Node minzheng:8443: the ledger does not verify (signature)"
              summary_zh: "节点 minzheng:8443：台账未通过验证（signature）"
              runbook: deploy/runbooks/XinqiaoVerificationFailed.md
          - exp_labels: {severity: critical, instance: "minzheng:8443", kind: halted}
            exp_annotations:
              summary: "Node minzheng:8443: the ledger does not verify (halted)"
              summary_zh: "节点 minzheng:8443：台账未通过验证（halted）"
              runbook: deploy/runbooks/XinqiaoVerificationFailed.md

  - name: a second tree head, and engines that disagree
    interval: 15s
    input_series:
      - series: xinqiao_ledger_split_views_total{instance="minzheng:8443"}
        values: 0 1
      - series: xinqiao_crypto_engine_mismatch_total{instance="zhujian:8443"}
        values: 0 1
    alert_rule_test:
      - eval_time: 15s
        alertname: XinqiaoVerificationFailed
        exp_alerts:
          - exp_labels: {severity: critical, instance: "minzheng:8443", kind: split-view}
            exp_annotations:
              summary: "Node minzheng:8443: the ledger does not verify (split-view)"
              summary_zh: "节点 minzheng:8443：台账未通过验证（split-view）"
              runbook: deploy/runbooks/XinqiaoVerificationFailed.md
          - exp_labels: {severity: critical, instance: "zhujian:8443", kind: engine-mismatch}
            exp_annotations:
              summary: "Node zhujian:8443: the ledger does not verify (engine-mismatch)"
              summary_zh: "节点 zhujian:8443：台账未通过验证（engine-mismatch）"
              runbook: deploy/runbooks/XinqiaoVerificationFailed.md

  - name: a quiet ledger shows nobody another one
    interval: 15s
    input_series:
      - series: xinqiao_ledger_fork_files{instance="minzheng:8443"}
        values: 0x40
      - series: xinqiao_ledger_contradictions_total{instance="minzheng:8443"}
        values: 0x40
      - series: xinqiao_ledger_refused_heads_total{instance="minzheng:8443"}
        values: 0x40
      - series: xinqiao_ledger_set_backs_total{instance="minzheng:8443"}
        values: 0x40
      - series: xinqiao_ledger_given_up_entries_total{instance="minzheng:8443"}
        values: 0x40
      - series: xinqiao_ledger_backdated_entries_total{instance="minzheng:8443"}
        values: 0x40
      - series: xinqiao_ledger_late_frames_total{instance="minzheng:8443"}
        values: 0x40
    alert_rule_test:
      - {eval_time: 10m, alertname: XinqiaoForkEvidence}
      - {eval_time: 10m, alertname: XinqiaoLeaderSuspect}

  - name: evidence of a fork fires at once and stays; a head to cosign and a forgotten one fire too
    interval: 15s
    input_series:
      - series: xinqiao_ledger_fork_files{instance="minzheng:8443"}
        values: 0 1x100
      - series: xinqiao_ledger_contradictions_total{instance="gongan:8443"}
        values: 0 1
      - series: xinqiao_ledger_refused_heads_total{instance="zhujian:8443"}
        values: 0 1
      - series: xinqiao_ledger_set_backs_total{instance="renshe:8443"}
        values: 0 1
    alert_rule_test:
      - {eval_time: 0s, alertname: XinqiaoForkEvidence}
      - eval_time: 15s
        alertname: XinqiaoForkEvidence
        exp_alerts:
          - exp_labels: {severity: critical, instance: "minzheng:8443", kind: evidence}
            exp_annotations:
              summary: "Node minzheng:8443: somebody shows another ledger than this one (evidence)"
              summary_zh: "节点 minzheng:8443：有人出示了与本节点不同的台账（evidence）"
              runbook: deploy/runbooks/XinqiaoForkEvidence.md
          - exp_labels: {severity: critical, instance: "gongan:8443", kind: contradiction}
            exp_annotations:
              summary: "Node gongan:8443: somebody shows another ledger than this one (contradiction)"
              summary_zh: "节点 gongan:8443：有人出示了与本节点不同的台账（contradiction）"
              runbook: deploy/runbooks/XinqiaoForkEvidence.md
          - exp_labels: {severity: critical, instance: "zhujian:8443", kind: refused-head}
            exp_annotations:
              summary: "Node zhujian:8443: somebody shows another ledger than this one (refused-head)"
              summary_zh: "节点 zhujian:8443：有人出示了与本节点不同的台账（refused-head）"
              runbook: deploy/runbooks/XinqiaoForkEvidence.md
          - exp_labels: {severity: critical, instance: "renshe:8443", kind: set-back}
            exp_annotations:
              summary: "Node renshe:8443: somebody shows another ledger than this one (set-back)"
              summary_zh: "节点 renshe:8443：有人出示了与本节点不同的台账（set-back）"
              runbook: deploy/runbooks/XinqiaoForkEvidence.md
      - eval_time: 20m
        alertname: XinqiaoForkEvidence
        exp_alerts:
          - exp_labels: {severity: critical, instance: "minzheng:8443", kind: evidence}
            exp_annotations:
              summary: "Node minzheng:8443: somebody shows another ledger than this one (evidence)"
              summary_zh: "节点 minzheng:8443：有人出示了与本节点不同的台账（evidence）"
              runbook: deploy/runbooks/XinqiaoForkEvidence.md

  - name: entries that are withheld or wrongly dated, until it is over
    interval: 15s
    input_series:
      - series: xinqiao_ledger_given_up_entries_total{instance="minzheng:8443"}
        values: 0 1x100
      - series: xinqiao_ledger_backdated_entries_total{instance="zhujian:8443"}
        values: 0 1x100
      - series: xinqiao_ledger_late_frames_total{instance="renshe:8443"}
        values: 0 1x100
    alert_rule_test:
      - {eval_time: 0s, alertname: XinqiaoLeaderSuspect}
      - eval_time: 1m
        alertname: XinqiaoLeaderSuspect
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", kind: withheld}
            exp_annotations:
              summary: "Node minzheng:8443: the leader does not do its work as it should (withheld)"
              summary_zh: "节点 minzheng:8443：主节点工作不正常（withheld）"
              runbook: deploy/runbooks/XinqiaoLeaderSuspect.md
          - exp_labels: {severity: warning, instance: "zhujian:8443", kind: backdated}
            exp_annotations:
              summary: "Node zhujian:8443: the leader does not do its work as it should (backdated)"
              summary_zh: "节点 zhujian:8443：主节点工作不正常（backdated）"
              runbook: deploy/runbooks/XinqiaoLeaderSuspect.md
          - exp_labels: {severity: warning, instance: "renshe:8443", kind: forward-dated}
            exp_annotations:
              summary: "Node renshe:8443: the leader does not do its work as it should (forward-dated)"
              summary_zh: "节点 renshe:8443：主节点工作不正常（forward-dated）"
              runbook: deploy/runbooks/XinqiaoLeaderSuspect.md
      - {eval_time: 15m, alertname: XinqiaoLeaderSuspect}

  - name: a witness that misses a few checkpoints is no alert, one that stays away is named
    interval: 15s
    input_series:
      - series: xinqiao_member_cosign_lagging{instance="minzheng:8443", job="xinqiao", department="minzheng", member="gongan"}
        values: 0 1 1 0 0 1x30
      - series: xinqiao_member_cosign_lagging{instance="minzheng:8443", job="xinqiao", department="minzheng", member="zhujian"}
        values: 0x35
      - series: xinqiao_member_up{instance="minzheng:8443", job="xinqiao", department="minzheng", member="gongan"}
        values: 1x35
      - series: xinqiao_ledger_checkpoint_timestamp_seconds{instance="minzheng:8443", job="xinqiao", department="minzheng"}
        values: 0+15x35
    alert_rule_test:
      - {eval_time: 5m, alertname: XinqiaoWitnessLagging}
      - eval_time: 6m30s
        alertname: XinqiaoWitnessLagging
        exp_alerts:
          - exp_labels: {severity: warning, instance: gongan, job: xinqiao, member: gongan}
            exp_annotations:
              summary: "The node of gongan is running but has not cosigned for minutes"
              summary_zh: "gongan 的节点正在运行，但已有几分钟没有会签"
              runbook: deploy/runbooks/XinqiaoWitnessLagging.md

  - name: a dead node is no lagging witness, nor is it after its return to an idle ledger
    interval: 15s
    input_series:
      - series: xinqiao_member_cosign_lagging{instance="minzheng:8443", job="xinqiao", department="minzheng", member="gongan"}
        values: 1x80
      - series: xinqiao_member_up{instance="minzheng:8443", job="xinqiao", department="minzheng", member="gongan"}
        values: 0x40 1x39
      - series: xinqiao_ledger_checkpoint_timestamp_seconds{instance="minzheng:8443", job="xinqiao", department="minzheng"}
        values: 0+15x40 600x39
    alert_rule_test:
      - {eval_time: 10m, alertname: XinqiaoWitnessLagging}
      - {eval_time: 15m30s, alertname: XinqiaoWitnessLagging}
      - {eval_time: 20m, alertname: XinqiaoWitnessLagging}

  - name: the leader knows of a lagging witness on an idle ledger too
    interval: 15s
    input_series:
      - series: xinqiao_member_cosign_lagging{instance="minzheng:8443", job="xinqiao", department="minzheng", member="gongan"}
        values: 1x40
      - series: xinqiao_member_up{instance="minzheng:8443", job="xinqiao", department="minzheng", member="gongan"}
        values: 1x40
      - series: xinqiao_ledger_checkpoint_timestamp_seconds{instance="minzheng:8443", job="xinqiao", department="minzheng"}
        values: 0x40
      - series: xinqiao_raft_state{instance="minzheng:8443", job="xinqiao", department="minzheng", state="leader"}
        values: 1x40
    alert_rule_test:
      - eval_time: 10m
        alertname: XinqiaoWitnessLagging
        exp_alerts:
          - exp_labels: {severity: warning, instance: gongan, job: xinqiao, member: gongan}
            exp_annotations:
              summary: "The node of gongan is running but has not cosigned for minutes"
              summary_zh: "gongan 的节点正在运行，但已有几分钟没有会签"
              runbook: deploy/runbooks/XinqiaoWitnessLagging.md

  - name: a change of votes under way is no alert, an unsigned voter that stays is
    interval: 15s
    input_series:
      - series: xinqiao_raft_unsigned_voters{instance="minzheng:8443", job="xinqiao"}
        values: 0 1 0 0 1x20
    alert_rule_test:
      - {eval_time: 45s, alertname: XinqiaoUnsignedVoter}
      - eval_time: 2m15s
        alertname: XinqiaoUnsignedVoter
        exp_alerts:
          - exp_labels: {severity: critical, instance: "minzheng:8443", job: xinqiao}
            exp_annotations:
              summary: "Node minzheng:8443: 1 voters without a signed membership; nothing is cosigned"
              summary_zh: "节点 minzheng:8443：1 个投票节点未经主管部门签署，各节点停止会签"
              runbook: deploy/runbooks/XinqiaoUnsignedVoter.md

  - name: replaced signers are an alert for three days
    interval: 1m
    input_series:
      - series: xinqiao_member_signers_replaced_timestamp_seconds{instance="minzheng:8443", job="xinqiao", member="renshe"}
        values: -259000x5 # three days are over after 200 seconds
    alert_rule_test:
      - {eval_time: 0m, alertname: XinqiaoSignersReplaced}
      - eval_time: 2m
        alertname: XinqiaoSignersReplaced
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, member: renshe}
            exp_annotations:
              summary: "Both signers of renshe were replaced; confirm it with that department"
              summary_zh: "renshe 的两名签署人均已更换，请向该部门核实"
              runbook: deploy/runbooks/XinqiaoSignersReplaced.md
      - {eval_time: 4m, alertname: XinqiaoSignersReplaced}

  # Another department's delay is not ours.
  - interval: 1m
    input_series:
      - series: xinqiao_share_requests_late{instance="minzheng:8443", job="xinqiao", turn="own"}
        values: 0 0 2x20
      - series: xinqiao_share_requests_late{instance="zhujian:8443", job="xinqiao", turn="others"}
        values: 2x22
    alert_rule_test:
      - {eval_time: 11m, alertname: XinqiaoShareRequestLate}
      - eval_time: 13m
        alertname: XinqiaoShareRequestLate
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, turn: own}
            exp_annotations:
              summary: "Node minzheng:8443: 2 share requests should have been answered by now"
              summary_zh: "节点 minzheng:8443：2 件共享申请逾期未办"
              runbook: deploy/runbooks/XinqiaoShareRequestLate.md

  - interval: 1m
    input_series:
      - series: xinqiao_quota_used{instance="renshe:8443", job="xinqiao", quota="bulk-records"}
        values: 799 800
      - series: xinqiao_quota_limit{instance="renshe:8443", job="xinqiao", quota="bulk-records"}
        values: 1000 1000
    alert_rule_test:
      - {eval_time: 0m, alertname: XinqiaoQuota}
      - eval_time: 1m
        alertname: XinqiaoQuota
        exp_alerts:
          - exp_labels: {severity: warning, instance: "renshe:8443", job: xinqiao, quota: bulk-records}
            exp_annotations:
              summary: "Node renshe:8443: 80% of the quota bulk-records is used"
              summary_zh: "节点 renshe:8443：配额 bulk-records 已用 80%"
              runbook: deploy/runbooks/XinqiaoQuota.md

  - interval: 1m
    input_series:
      - series: xinqiao_limit_reached{instance="renshe:8443", job="xinqiao", limit="system-requests", name="counter"}
        values: 1x3
    alert_rule_test:
      - {eval_time: 1m, alertname: XinqiaoLimitReached}
      - eval_time: 3m
        alertname: XinqiaoLimitReached
        exp_alerts:
          - exp_labels: {severity: warning, instance: "renshe:8443", job: xinqiao, limit: system-requests, name: counter}
            exp_annotations:
              summary: "Node renshe:8443: counter has reached the limit system-requests"
              summary_zh: "节点 renshe:8443：counter 已达到上限 system-requests"
              runbook: deploy/runbooks/XinqiaoLimitReached.md

  - interval: 1m
    input_series:
      - series: xinqiao_corrections_late{instance="minzheng:8443", job="xinqiao", turn="own"}
        values: 0 0 1x20
      - series: xinqiao_corrections_late{instance="zhujian:8443", job="xinqiao", turn="others"}
        values: 1x22
    alert_rule_test:
      - {eval_time: 11m, alertname: XinqiaoCorrectionLate}
      - eval_time: 13m
        alertname: XinqiaoCorrectionLate
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, turn: own}
            exp_annotations:
              summary: "Node minzheng:8443: 1 corrections should have been answered by now"
              summary_zh: "节点 minzheng:8443：1 件校核申请逾期未答复"
              runbook: deploy/runbooks/XinqiaoCorrectionLate.md

  - interval: 1m
    input_series:
      - series: xinqiao_catalogue_reviews_late{instance="minzheng:8443", job="xinqiao", whose="own"}
        values: 0 0 1x20
      - series: xinqiao_catalogue_reviews_late{instance="zhujian:8443", job="xinqiao", whose="others"}
        values: 1x22
    alert_rule_test:
      - {eval_time: 11m, alertname: XinqiaoCatalogueUnreviewed}
      - eval_time: 13m
        alertname: XinqiaoCatalogueUnreviewed
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, whose: own}
            exp_annotations:
              summary: "Node minzheng:8443: the sharing authority should have reviewed the department's catalogue by now"
              summary_zh: "节点 minzheng:8443：共享主管部门逾期未审核本部门的目录"
              runbook: deploy/runbooks/XinqiaoCatalogueUnreviewed.md

  - interval: 1m
    input_series:
      - series: xinqiao_disposals_overdue{instance="zhujian:8443", job="xinqiao", turn="own"}
        values: 0 0 3x20
      - series: xinqiao_disposals_overdue{instance="minzheng:8443", job="xinqiao", turn="others"}
        values: 3x22
    alert_rule_test:
      - {eval_time: 11m, alertname: XinqiaoDisposalOverdue}
      - eval_time: 13m
        alertname: XinqiaoDisposalOverdue
        exp_alerts:
          - exp_labels: {severity: warning, instance: "zhujian:8443", job: xinqiao, turn: own}
            exp_annotations:
              summary: "Node zhujian:8443: the data of 3 answers should have been disposed of by now"
              summary_zh: "节点 zhujian:8443：3 项答复的数据逾期未处置"
              runbook: deploy/runbooks/XinqiaoDisposalOverdue.md

  - interval: 1m
    input_series:
      - series: xinqiao_consents_unconfirmed_late{instance="minzheng:8443", job="xinqiao"}
        values: 0 0 3x20
    alert_rule_test:
      - {eval_time: 11m, alertname: XinqiaoConsentUnasked}
      - eval_time: 13m
        alertname: XinqiaoConsentUnasked
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao}
            exp_annotations:
              summary: "Node minzheng:8443: people should have been asked about 3 consents by now"
              summary_zh: "节点 minzheng:8443：3 项同意逾期未向当事人核实"
              runbook: deploy/runbooks/XinqiaoConsentUnasked.md

  - interval: 1m
    input_series:
      - series: xinqiao_licences_lapsing{instance="minzheng:8443", job="xinqiao", state="soon"}
        values: 0 0 3x11 0x10
      - series: xinqiao_licences_lapsing{instance="minzheng:8443", job="xinqiao", state="ended"}
        values: 0x11 2x11
    alert_rule_test:
      - {eval_time: 11m, alertname: XinqiaoLicenceLapses}
      - eval_time: 13m
        alertname: XinqiaoLicenceLapses
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, state: soon}
            exp_annotations:
              summary: "Node minzheng:8443: 3 licences that departments ask for end within a week"
              summary_zh: "节点 minzheng:8443：其他部门正在查询的 3 份证照将在一周内到期"
              runbook: deploy/runbooks/XinqiaoLicenceLapses.md
      - eval_time: 23m
        alertname: XinqiaoLicenceLapses
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, state: ended}
            exp_annotations:
              summary: "Node minzheng:8443: 2 licences that departments ask for have ended"
              summary_zh: "节点 minzheng:8443：其他部门正在查询的 2 份证照已经到期"
              runbook: deploy/runbooks/XinqiaoLicenceLapses.md

  # Both parties know at once; who reviews it has its own list.
  - interval: 1m
    input_series:
      - series: xinqiao_emergencies_unreviewed{instance="minzheng:8443", job="xinqiao", side="holder"}
        values: 0 1x3 0x9
      - series: xinqiao_emergencies_unreviewed{instance="gongan:8443", job="xinqiao", side="others"}
        values: 0 1x3 0x9
      - series: xinqiao_emergencies_doubted{instance="zhujian:8443", job="xinqiao"}
        values: 0x2 1 0x9
      - series: xinqiao_emergency_right_suspended{instance="zhujian:8443", job="xinqiao"}
        values: 0x3 1x3 0x9
    alert_rule_test:
      - {eval_time: 0m, alertname: XinqiaoEmergencyAccess}
      - eval_time: 1m
        alertname: XinqiaoEmergencyAccess
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, side: holder, kind: unreviewed}
            exp_annotations:
              summary: "Node minzheng:8443: emergency access (unreviewed)"
              summary_zh: "节点 minzheng:8443：应急访问（unreviewed）"
              runbook: deploy/runbooks/XinqiaoEmergencyAccess.md
      - eval_time: 3m
        alertname: XinqiaoEmergencyAccess
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, side: holder, kind: unreviewed}
            exp_annotations:
              summary: "Node minzheng:8443: emergency access (unreviewed)"
              summary_zh: "节点 minzheng:8443：应急访问（unreviewed）"
              runbook: deploy/runbooks/XinqiaoEmergencyAccess.md
          - exp_labels: {severity: warning, instance: "zhujian:8443", job: xinqiao, kind: doubted}
            exp_annotations:
              summary: "Node zhujian:8443: emergency access (doubted)"
              summary_zh: "节点 zhujian:8443：应急访问（doubted）"
              runbook: deploy/runbooks/XinqiaoEmergencyAccess.md
      - eval_time: 6m
        alertname: XinqiaoEmergencyAccess
        exp_alerts:
          - exp_labels: {severity: warning, instance: "zhujian:8443", job: xinqiao, kind: suspended}
            exp_annotations:
              summary: "Node zhujian:8443: emergency access (suspended)"
              summary_zh: "节点 zhujian:8443：应急访问（suspended）"
              runbook: deploy/runbooks/XinqiaoEmergencyAccess.md
      - {eval_time: 9m, alertname: XinqiaoEmergencyAccess}

  - name: an open flag alerts at once under its rule, until it is handled
    interval: 1m
    input_series:
      - series: xinqiao_review_flags_open{instance="zhujian:8443", job="xinqiao", rule="bulk-reads"}
        values: 0 2x2 0x2
      - series: xinqiao_review_flags_open{instance="zhujian:8443", job="xinqiao", rule="dormant"}
        values: 0x6
    alert_rule_test:
      - {eval_time: 0m, alertname: XinqiaoFlagsOpen}
      - eval_time: 1m
        alertname: XinqiaoFlagsOpen
        exp_alerts:
          - exp_labels: {severity: warning, instance: "zhujian:8443", job: xinqiao, rule: bulk-reads}
            exp_annotations:
              summary: "Node zhujian:8443: 2 open misuse flags (bulk-reads)"
              summary_zh: "节点 zhujian:8443：2 条预警待处理（bulk-reads）"
              runbook: deploy/runbooks/XinqiaoFlagsOpen.md
      - {eval_time: 5m, alertname: XinqiaoFlagsOpen}

  - name: a dead letter or an hour of backlog is an alert, a short outage of a webhook is not
    interval: 1m
    input_series:
      - series: xinqiao_webhook_dead_letters{instance="zhujian:8443", job="xinqiao"}
        values: 1x7 0x5
      - series: xinqiao_webhook_oldest_seconds{instance="minzheng:8443", job="xinqiao"}
        values: 3700x7 0x5
      - series: xinqiao_webhook_oldest_seconds{instance="gongan:8443", job="xinqiao"}
        values: 900x12
    alert_rule_test:
      - {eval_time: 4m, alertname: XinqiaoWebhookFailing}
      - eval_time: 6m
        alertname: XinqiaoWebhookFailing
        exp_alerts:
          - exp_labels: {severity: warning, instance: "zhujian:8443", job: xinqiao}
            exp_annotations:
              summary: "Node zhujian:8443: events do not reach a webhook"
              summary_zh: "节点 zhujian:8443：事件未能送达 Webhook"
              runbook: deploy/runbooks/XinqiaoWebhookFailing.md
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao}
            exp_annotations:
              summary: "Node minzheng:8443: events do not reach a webhook"
              summary_zh: "节点 minzheng:8443：事件未能送达 Webhook"
              runbook: deploy/runbooks/XinqiaoWebhookFailing.md
      - {eval_time: 10m, alertname: XinqiaoWebhookFailing}

  - name: a lasting syslog backlog is an alert, a restart of the collector is not
    interval: 1m
    input_series:
      - series: xinqiao_syslog_oldest_seconds{instance="zhujian:8443", job="xinqiao"}
        values: 700x7 0x5
      - series: xinqiao_syslog_oldest_seconds{instance="gongan:8443", job="xinqiao"}
        values: 120x12
    alert_rule_test:
      - {eval_time: 4m, alertname: XinqiaoSyslogBehind}
      - eval_time: 6m
        alertname: XinqiaoSyslogBehind
        exp_alerts:
          - exp_labels: {severity: warning, instance: "zhujian:8443", job: xinqiao}
            exp_annotations:
              summary: "Node zhujian:8443: audit events do not reach the log collector"
              summary_zh: "节点 zhujian:8443：审计事件未能送达日志平台"
              runbook: deploy/runbooks/XinqiaoSyslogBehind.md
      - {eval_time: 10m, alertname: XinqiaoSyslogBehind}

  - name: lasting failures to obtain a time-stamp are an alert, a single one is not
    interval: 1m
    input_series:
      - series: xinqiao_timestamps_failing{instance="zhujian:8443", job="xinqiao"}
        values: 1x20 0x5
      - series: xinqiao_timestamps_failing{instance="gongan:8443", job="xinqiao"}
        values: 0x12 1x5 0x7
    alert_rule_test:
      - {eval_time: 14m, alertname: XinqiaoTimestampsFailing}
      - eval_time: 16m
        alertname: XinqiaoTimestampsFailing
        exp_alerts:
          - exp_labels: {severity: warning, instance: "zhujian:8443", job: xinqiao}
            exp_annotations:
              summary: "Node zhujian:8443 obtains no valid time-stamps"
              summary_zh: "节点 zhujian:8443：未能取得有效的时间戳"
              runbook: deploy/runbooks/XinqiaoTimestampsFailing.md
      - {eval_time: 23m, alertname: XinqiaoTimestampsFailing}

  - name: an old or expiring time-stamp is an alert, a node without an authority is not
    interval: 1m
    input_series:
      - series: xinqiao_timestamps_last_success_timestamp_seconds{instance="zhujian:8443", job="xinqiao"}
        values: -89940x20 # 25 hours old after a minute
      - series: xinqiao_timestamps_not_after_timestamp_seconds{instance="zhujian:8443", job="xinqiao"}
        values: 2592600x20
      - series: xinqiao_timestamps_last_success_timestamp_seconds{instance="gongan:8443", job="xinqiao"}
        values: 0x20
      - series: xinqiao_timestamps_not_after_timestamp_seconds{instance="gongan:8443", job="xinqiao"}
        values: 0x20
    alert_rule_test:
      - {eval_time: 9m, alertname: XinqiaoTimestampsExpiry}
      - {eval_time: 15m, alertname: XinqiaoTimestampsFailing}
      - eval_time: 11m
        alertname: XinqiaoTimestampsExpiry
        exp_alerts:
          - exp_labels: {severity: warning, instance: "zhujian:8443", job: xinqiao}
            exp_annotations:
              summary: "Node zhujian:8443: time-stamps are valid only until 1970-01-31 00:10:00 +0000 UTC"
              summary_zh: "节点 zhujian:8443：时间戳的有效期至 1970-01-31 00:10:00 +0000 UTC"
              runbook: deploy/runbooks/XinqiaoTimestampsExpiry.md
      - eval_time: 17m
        alertname: XinqiaoTimestampsFailing
        exp_alerts:
          - exp_labels: {severity: warning, instance: "zhujian:8443", job: xinqiao}
            exp_annotations:
              summary: "Node zhujian:8443 obtains no valid time-stamps"
              summary_zh: "节点 zhujian:8443：未能取得有效的时间戳"
              runbook: deploy/runbooks/XinqiaoTimestampsFailing.md

  - name: dropped log lines are one alert for each node, which ends when no more are dropped
    interval: 1m
    input_series:
      - series: xinqiao_log_dropped_total{level="info", instance="zhujian:8443", job="xinqiao"}
        values: 0 0 500x12
      - series: xinqiao_log_dropped_total{level="warn", instance="zhujian:8443", job="xinqiao"}
        values: 0 0 3x12
    alert_rule_test:
      - {eval_time: 1m, alertname: XinqiaoLogDropped}
      - eval_time: 3m
        alertname: XinqiaoLogDropped
        exp_alerts:
          - exp_labels: {severity: warning, instance: "zhujian:8443", job: xinqiao}
            exp_annotations:
              summary: "Node zhujian:8443 drops log lines, because its log cannot be written"
              summary_zh: "节点 zhujian:8443：日志无法写入，部分日志行已被丢弃"
              runbook: deploy/runbooks/XinqiaoLogDropped.md
      - {eval_time: 13m, alertname: XinqiaoLogDropped}

  - name: a notice that waits over a weekend is no alert, one that nobody delivers is
    interval: 1m
    input_series:
      - series: xinqiao_notices_oldest_due_seconds{instance="zhujian:8443", job="xinqiao"}
        values: 230400x15 270000x12
    alert_rule_test:
      - {eval_time: 15m, alertname: XinqiaoNoticeOverdue}
      - eval_time: 27m
        alertname: XinqiaoNoticeOverdue
        exp_alerts:
          - exp_labels: {severity: warning, instance: "zhujian:8443", job: xinqiao}
            exp_annotations:
              summary: "Node zhujian:8443: somebody has not been told for 3d 3h 0m 0s what was asked about them"
              summary_zh: "节点 zhujian:8443：已有 3d 3h 0m 0s 未告知某位当事人其信息被查询"
              runbook: deploy/runbooks/XinqiaoNoticeOverdue.md

  - name: a revocation list that is not renewed
    interval: 1m
    input_series:
      - series: xinqiao_person_crl_not_after_timestamp_seconds{instance="minzheng:8443", job="xinqiao"}
        values: 7200x90
      - series: xinqiao_person_crl_not_after_timestamp_seconds{instance="zhujian:8443", job="xinqiao"}
        values: 0x90
    alert_rule_test:
      - {eval_time: 59m, alertname: XinqiaoPersonListsEnd}
      - eval_time: 75m
        alertname: XinqiaoPersonListsEnd
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao}
            exp_annotations:
              summary: "Node minzheng:8443: a revocation list of people's certificates has ended, or does within the hour"
              summary_zh: "节点 minzheng:8443：个人证书的吊销列表已经到期，或者将在一小时内到期"
              runbook: deploy/runbooks/XinqiaoPersonListsEnd.md

  - name: one alert announces an expiry 30 days ahead
    interval: 1m
    input_series:
      - series: xinqiao_expiry_timestamp_seconds{instance="a", job="xinqiao", kind="calendar", renew="r"}
        values: 2592900x40 99999999x10
      - series: xinqiao_expiry_timestamp_seconds{instance="a", job="xinqiao", kind="person-crl"}
        values: 86400x50
    alert_rule_test:
      - {eval_time: 14m, alertname: XinqiaoExpiry}
      - eval_time: 15m
        alertname: XinqiaoExpiry
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, job: xinqiao, kind: calendar, renew: r}
            exp_annotations:
              summary: "Node a: calendar is valid only until 1970-01-31 00:15:00 +0000 UTC; renew it with r"
              summary_zh: "节点 a：calendar 的有效期至 1970-01-31 00:15:00 +0000 UTC，续期命令：r"
              runbook: deploy/runbooks/XinqiaoExpiry.md
      - {eval_time: 50m, alertname: XinqiaoExpiry}

  - name: witnesses fail one after the other
    interval: 1m
    input_series:
      - series: xinqiao_failure_tolerance{instance="a", job="xinqiao"}
        values: 1x4 0x14 -1x10
      - series: xinqiao_ready{instance="a", job="xinqiao", check="cosigning"}
        values: 1x19 0x10
    alert_rule_test:
      - {eval_time: 10m, alertname: XinqiaoNoSpareNode}
      - eval_time: 16m
        alertname: XinqiaoNoSpareNode
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, job: xinqiao}
            exp_annotations:
              summary: "Node a: one more failed node can stop all exchanges"
              summary_zh: "节点 a：再有一个节点故障，全部交换就可能停止"
              runbook: deploy/runbooks/XinqiaoNoSpareNode.md
      - {eval_time: 16m, alertname: XinqiaoNotReady}
      - eval_time: 22m
        alertname: XinqiaoNotReady
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, job: xinqiao, check: cosigning}
            exp_annotations:
              summary: "Node a is not ready: the check cosigning fails"
              summary_zh: "节点 a 未就绪：cosigning 检查未通过"
              runbook: deploy/runbooks/XinqiaoNotReady.md

  - name: a disk that fills up
    interval: 1m
    input_series:
      - series: xinqiao_disk_free_bytes{instance="minzheng:8443", job="xinqiao"}
        values: 6442450944x5 4294967296x10
    alert_rule_test:
      - {eval_time: 10m, alertname: XinqiaoDiskFull}
      - eval_time: 12m
        alertname: XinqiaoDiskFull
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao}
            exp_annotations:
              summary: "Node minzheng:8443: 4GiB are left on its disk; when it is full, the node stops"
              summary_zh: "节点 minzheng:8443：磁盘剩余 4GiB，写满后节点停止"
              runbook: deploy/runbooks/XinqiaoDiskFull.md

  - name: a register that restarts is no alert, one that stays away is
    interval: 1m
    input_series:
      - series: xinqiao_item_source_failing{instance="minzheng:8443", job="xinqiao", item="civil/marriage"}
        values: 0 1x3 0x5 1x10
    alert_rule_test:
      - {eval_time: 6m, alertname: XinqiaoSourceSilent}
      - eval_time: 16m
        alertname: XinqiaoSourceSilent
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, item: civil/marriage}
            exp_annotations:
              summary: "Node minzheng:8443: a system of the department does not answer it, and others get no records from there (item civil/marriage)"
              summary_zh: "节点 minzheng:8443：本部门的一个业务系统没有应答，其他部门查询不到其中的记录（目录项 civil/marriage）"
              runbook: deploy/runbooks/XinqiaoSourceSilent.md

  - name: a held source alerts once, unless its reload finishes soon
    interval: 1m
    input_series:
      - series: xinqiao_item_held{instance="minzheng:8443", job="xinqiao", item="civil/marriage"}
        values: 0 1x5 0x2 1x15
      - series: xinqiao_source_items_held{instance="minzheng:8443", job="xinqiao"}
        values: 0 1x5 0x2 1x15
      - series: xinqiao_source_items_unreliable{instance="minzheng:8443", job="xinqiao"}
        values: 0 1x5 0x2 1x15
    alert_rule_test:
      - {eval_time: 6m, alertname: XinqiaoSourceHeld}
      - {eval_time: 22m, alertname: XinqiaoSourceData}
      - eval_time: 22m
        alertname: XinqiaoSourceHeld
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, item: civil/marriage}
            exp_annotations:
              summary: "Node minzheng:8443: a source is empty, has shrunk or is being reloaded; absences and totals are withheld (item civil/marriage)"
              summary_zh: "节点 minzheng:8443：数据源为空、大幅缩减或正在重新装载，暂不答复“无记录”和汇总结果（目录项 civil/marriage）"
              runbook: deploy/runbooks/XinqiaoSourceHeld.md

  - name: a held item is named in one alert, although its requests fail
    interval: 1m
    input_series:
      - series: xinqiao_source_items_held{instance="minzheng:8443", job="xinqiao"}
        values: 0 1x15
      - series: xinqiao_item_held{instance="minzheng:8443", job="xinqiao", item="civil/marriage"}
        values: 0 1x15
      - series: xinqiao_item_held{instance="minzheng:8443", job="xinqiao", item="civil/funeral"}
        values: 0x16
      - series: xinqiao_item_failures_total{instance="minzheng:8443", job="xinqiao", item="civil/marriage"}
        values: 0+10x16
    alert_rule_test:
      - {eval_time: 10m, alertname: XinqiaoSourceHeld}
      - {eval_time: 15m, alertname: XinqiaoSourceSilent}
      - eval_time: 15m
        alertname: XinqiaoSourceHeld
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, item: civil/marriage}
            exp_annotations:
              summary: "Node minzheng:8443: a source is empty, has shrunk or is being reloaded; absences and totals are withheld (item civil/marriage)"
              summary_zh: "节点 minzheng:8443：数据源为空、大幅缩减或正在重新装载，暂不答复“无记录”和汇总结果（目录项 civil/marriage）"
              runbook: deploy/runbooks/XinqiaoSourceHeld.md

  - name: an item whose probe fails is named in one alert
    interval: 1m
    input_series:
      - series: xinqiao_source_silent{instance="minzheng:8443", job="xinqiao"}
        values: 0 1x9
      - series: xinqiao_item_source_failing{instance="minzheng:8443", job="xinqiao", item="civil/marriage"}
        values: 0 1x9
      - series: xinqiao_item_failures_total{instance="minzheng:8443", job="xinqiao", item="civil/marriage"}
        values: 0+10x10
    alert_rule_test:
      - {eval_time: 5m, alertname: XinqiaoSourceSilent}
      - eval_time: 9m
        alertname: XinqiaoSourceSilent
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, item: civil/marriage}
            exp_annotations:
              summary: "Node minzheng:8443: a system of the department does not answer it, and others get no records from there (item civil/marriage)"
              summary_zh: "节点 minzheng:8443：本部门的一个业务系统没有应答，其他部门查询不到其中的记录（目录项 civil/marriage）"
              runbook: deploy/runbooks/XinqiaoSourceSilent.md

  - name: an item whose requests keep failing is named although its probe passes, and one burst is no alert
    interval: 1m
    input_series:
      - series: xinqiao_item_failures_total{instance="minzheng:8443", job="xinqiao", item="civil/marriage"}
        values: 0+2x10
      - series: xinqiao_item_failures_total{instance="minzheng:8443", job="xinqiao", item="civil/funeral"}
        values: 0 0 0 0 50x6
    alert_rule_test:
      - {eval_time: 5m, alertname: XinqiaoSourceSilent}
      - eval_time: 9m
        alertname: XinqiaoSourceSilent
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, item: civil/marriage}
            exp_annotations:
              summary: "Node minzheng:8443: a system of the department does not answer it, and others get no records from there (item civil/marriage)"
              summary_zh: "节点 minzheng:8443：本部门的一个业务系统没有应答，其他部门查询不到其中的记录（目录项 civil/marriage）"
              runbook: deploy/runbooks/XinqiaoSourceSilent.md

  - name: a disk that will fill within a day alerts, but not slow growth or one large write
    interval: 1m
    input_series:
      - series: xinqiao_disk_free_bytes{instance="minzheng:8443", job="xinqiao"}
        values: 100000000000-100000000x70
      - series: xinqiao_disk_free_bytes{instance="gongan:8443", job="xinqiao"}
        values: 100000000000-10000000x70
      - series: xinqiao_disk_free_bytes{instance="zhujian:8443", job="xinqiao"}
        values: 100000000000x10 50000000000x60
    alert_rule_test:
      - {eval_time: 25m, alertname: XinqiaoDiskFilling}
      - eval_time: 45m
        alertname: XinqiaoDiskFilling
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao}
            exp_annotations:
              summary: "Node minzheng:8443: at the present rate, its disk will be full within 24 hours"
              summary_zh: "节点 minzheng:8443：按当前速度，磁盘将在 24 小时内写满"
              runbook: deploy/runbooks/XinqiaoDiskFilling.md

  - name: slow writes alert, but not the last value of an idle node
    interval: 1m
    input_series:
      - series: xinqiao_raft_log_write_seconds{instance="minzheng:8443", job="xinqiao"}
        values: 0.08x15
      - series: xinqiao_raft_commit_index{instance="minzheng:8443", job="xinqiao"}
        values: 0+5x15
      - series: xinqiao_raft_log_write_seconds{instance="gongan:8443", job="xinqiao"}
        values: 0.08x15
      - series: xinqiao_raft_commit_index{instance="gongan:8443", job="xinqiao"}
        values: 7x15
      - series: xinqiao_raft_log_write_seconds{instance="zhujian:8443", job="xinqiao"}
        values: 0.02x15
      - series: xinqiao_raft_commit_index{instance="zhujian:8443", job="xinqiao"}
        values: 0+5x15
    alert_rule_test:
      - {eval_time: 9m, alertname: XinqiaoSlowFsync}
      - eval_time: 15m
        alertname: XinqiaoSlowFsync
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao}
            exp_annotations:
              summary: "Node minzheng:8443: a write with fsync takes 80ms"
              summary_zh: "节点 minzheng:8443：一次写入并落盘耗时 80ms"
              runbook: deploy/runbooks/XinqiaoSlowFsync.md

  - name: four elections alert, but not three, or a node that joins in a late term
    interval: 1m
    input_series:
      - series: xinqiao_raft_term{instance="minzheng:8443", job="xinqiao"}
        values: 1 2 3 4 5x20
      - series: xinqiao_raft_term{instance="gongan:8443", job="xinqiao"}
        values: 1 2 3 4x21
      - series: xinqiao_raft_term{instance="zhujian:8443", job="xinqiao"}
        values: 0 40x23
    alert_rule_test:
      - {eval_time: 4m, alertname: XinqiaoFrequentElections}
      - eval_time: 6m
        alertname: XinqiaoFrequentElections
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao}
            exp_annotations:
              summary: "Node minzheng:8443 has seen 4 elections in 15 minutes"
              summary_zh: "节点 minzheng:8443 在 15 分钟内经历了 4 次选举"
              runbook: deploy/runbooks/XinqiaoFrequentElections.md
      - {eval_time: 20m, alertname: XinqiaoFrequentElections}

  - name: an outage burns the budget fast until it ends, and two failures on a quiet node are no alert
    interval: 1m
    input_series:
      - series: xinqiao_peer_exchanges_total{instance="minzheng:8443", job="xinqiao", role="holder", peer="renshe", result="success"}
        values: 0+100x10 1000x9 1100+100x40
      - series: xinqiao_peer_exchanges_total{instance="minzheng:8443", job="xinqiao", role="holder", peer="renshe", result="failure"}
        values: 0x10 100+100x9 1000x40
      - series: xinqiao_peer_exchanges_total{instance="minzheng:8443", job="xinqiao", role="requester", peer="renshe", result="success"}
        values: 0+100x60
      - series: xinqiao_peer_exchanges_total{instance="minzheng:8443", job="xinqiao", role="requester", peer="renshe", result="failure"}
        values: 0x60
      - series: xinqiao_peer_exchanges_total{instance="gongan:8443", job="xinqiao", role="holder", peer="renshe", result="success"}
        values: 0x60
      - series: xinqiao_peer_exchanges_total{instance="gongan:8443", job="xinqiao", role="holder", peer="renshe", result="failure"}
        values: 0x10 1 2x48
    alert_rule_test:
      - {eval_time: 10m, alertname: XinqiaoErrorBudgetFastBurn}
      - eval_time: 17m
        alertname: XinqiaoErrorBudgetFastBurn
        exp_alerts:
          - exp_labels: {severity: critical, instance: "minzheng:8443", job: xinqiao, role: holder}
            exp_annotations:
              summary: "Node minzheng:8443: its exchanges as holder fail far more often than the objective allows"
              summary_zh: "节点 minzheng:8443：作为提供部门的交换失败率远超可用性目标允许的范围"
              runbook: deploy/runbooks/XinqiaoErrorBudgetFastBurn.md
      - {eval_time: 58m, alertname: XinqiaoErrorBudgetFastBurn}

  - name: 1% of failures burns the budget slowly, 0.1% is no alert, and a fast burn alerts once
    interval: 1m
    input_series:
      - series: xinqiao_peer_exchanges_total{instance="minzheng:8443", job="xinqiao", role="requester", peer="renshe", result="success"}
        values: 0+990x70
      - series: xinqiao_peer_exchanges_total{instance="minzheng:8443", job="xinqiao", role="requester", peer="renshe", result="failure"}
        values: 0+10x70
      - series: xinqiao_peer_exchanges_total{instance="gongan:8443", job="xinqiao", role="requester", peer="renshe", result="success"}
        values: 0+999x70
      - series: xinqiao_peer_exchanges_total{instance="gongan:8443", job="xinqiao", role="requester", peer="renshe", result="failure"}
        values: 0+1x70
      - series: xinqiao_peer_exchanges_total{instance="zhujian:8443", job="xinqiao", role="holder", peer="renshe", result="success"}
        values: 0x70
      - series: xinqiao_peer_exchanges_total{instance="zhujian:8443", job="xinqiao", role="holder", peer="renshe", result="failure"}
        values: 0+100x70
    alert_rule_test:
      - {eval_time: 50m, alertname: XinqiaoErrorBudgetSlowBurn}
      - eval_time: 70m
        alertname: XinqiaoErrorBudgetSlowBurn
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao, role: requester}
            exp_annotations:
              summary: "Node minzheng:8443: its exchanges as requester keep failing more often than the objective allows"
              summary_zh: "节点 minzheng:8443：作为需求部门的交换失败率持续超出可用性目标允许的范围"
              runbook: deploy/runbooks/XinqiaoErrorBudgetSlowBurn.md

  - name: a faulty export alerts unless it is replaced soon
    interval: 1m
    input_series:
      - series: xinqiao_source_items_unreliable{instance="minzheng:8443", job="xinqiao"}
        values: 0 1x5 0x2 1x15
    alert_rule_test:
      - {eval_time: 6m, alertname: XinqiaoSourceData}
      - eval_time: 22m
        alertname: XinqiaoSourceData
        exp_alerts:
          - exp_labels: {severity: warning, instance: "minzheng:8443", job: xinqiao}
            exp_annotations:
              summary: "Node minzheng:8443: some requests are denied because of faults in a source's data"
              summary_zh: "节点 minzheng:8443：数据源中的数据有误，部分查询会被拒绝"
              runbook: deploy/runbooks/XinqiaoSourceData.md

  - name: a healthy pair with backups on one host raises no alert
    interval: 1m
    input_series:
      - series: xinqiao_raft_leader{instance="a", job="xinqiao", department="minzheng"}
        values: 1x70
      - series: xinqiao_standby_active{instance="a", job="xinqiao", department="minzheng"}
        values: 1x70
      - series: xinqiao_standby_active{instance="b", job="xinqiao", department="minzheng"}
        values: 0x70
      - series: xinqiao_standby_paired{instance="a", job="xinqiao", department="minzheng"}
        values: 1x70
      - series: xinqiao_standby_paired{instance="b", job="xinqiao", department="minzheng"}
        values: 1x70
      - series: xinqiao_standby_exports_outdated{instance="b", job="xinqiao", department="minzheng"}
        values: 0x70
      - series: xinqiao_ready{instance="b", job="xinqiao", department="minzheng", check="active"}
        values: 0x70
      - series: xinqiao_backup_last_success_timestamp_seconds{instance="a", job="xinqiao", department="minzheng"}
        values: 0x70
      - series: xinqiao_backup_last_success_timestamp_seconds{instance="b", job="xinqiao", department="minzheng"}
        values: -100000x70
    promql_expr_test:
      - eval_time: 70m
        expr: ALERTS
        exp_samples: []

  - name: a standby's other checks count, and another department's backup does not
    interval: 1m
    input_series:
      - series: xinqiao_raft_leader{instance="a", job="xinqiao", department="minzheng"}
        values: 1x70
      - series: xinqiao_standby_active{instance="a", job="xinqiao", department="minzheng"}
        values: 1x70
      - series: xinqiao_standby_active{instance="b", job="xinqiao", department="minzheng"}
        values: 0x70
      - series: xinqiao_ready{instance="b", job="xinqiao", department="minzheng", check="active"}
        values: 0x70
      - series: xinqiao_ready{instance="b", job="xinqiao", department="minzheng", check="keys"}
        values: 0x70
      - series: xinqiao_backup_last_success_timestamp_seconds{instance="a", job="xinqiao", department="minzheng"}
        values: -100000x70
      - series: xinqiao_backup_last_success_timestamp_seconds{instance="b", job="xinqiao", department="minzheng"}
        values: -100000x70
      - series: xinqiao_standby_active{instance="c", job="xinqiao", department="gongan"}
        values: 1x70
      - series: xinqiao_backup_last_success_timestamp_seconds{instance="c", job="xinqiao", department="gongan"}
        values: 0x70
    promql_expr_test:
      - eval_time: 70m
        expr: count by (alertname, check) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="XinqiaoNotReady", check="keys"}', value: 1}
          - {labels: '{alertname="XinqiaoBackupOld"}', value: 2}

  - name: a pair is unpaired, and then loses its active host
    interval: 1m
    input_series:
      - series: xinqiao_standby_active{instance="a", job="xinqiao", department="minzheng"}
        values: 1x6 stale
      - series: xinqiao_standby_paired{instance="a", job="xinqiao", department="minzheng"}
        values: 0x6 stale
      - series: xinqiao_standby_active{instance="b", job="xinqiao", department="minzheng"}
        values: 0x9
      - series: xinqiao_standby_paired{instance="b", job="xinqiao", department="minzheng"}
        values: 0x9
      - series: xinqiao_standby_active{instance="c", job="xinqiao", department="gongan"}
        values: 1x9
    alert_rule_test:
      - {eval_time: 4m, alertname: XinqiaoStandbyUnpaired}
      - eval_time: 5m
        alertname: XinqiaoStandbyUnpaired
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, job: xinqiao, department: minzheng}
            exp_annotations:
              summary: "Node a has no paired standby: losing this host would lose data"
              summary_zh: "节点 a 没有已配对的备用主机：本机损坏将丢失数据"
              runbook: deploy/runbooks/XinqiaoStandbyUnpaired.md
      - {eval_time: 7m30s, alertname: XinqiaoNoActiveHost}
      - eval_time: 8m
        alertname: XinqiaoNoActiveHost
        exp_alerts:
          - exp_labels: {severity: critical, instance: b, job: xinqiao, department: minzheng}
            exp_annotations:
              summary: "Node b: neither host of its department serves"
              summary_zh: "节点 b：本部门的两台主机均未提供服务"
              runbook: deploy/runbooks/XinqiaoNoActiveHost.md

  - name: an export does not reach the standby
    interval: 1m
    input_series:
      - series: xinqiao_standby_exports_outdated{instance="b", job="xinqiao", department="minzheng"}
        values: 1x30 0
    alert_rule_test:
      - {eval_time: 29m, alertname: XinqiaoStandbyExportsOutdated}
      - eval_time: 30m
        alertname: XinqiaoStandbyExportsOutdated
        exp_alerts:
          - exp_labels: {severity: warning, instance: b, job: xinqiao, department: minzheng}
            exp_annotations:
              summary: "Node b: exports are missing or older than the active host's"
              summary_zh: "节点 b：导出文件缺失，或旧于主用主机上的文件"
              runbook: deploy/runbooks/XinqiaoStandbyExportsOutdated.md
      - {eval_time: 31m, alertname: XinqiaoStandbyExportsOutdated}

  - name: a leader's hung disk is named, and its victim is not
    interval: 15s
    input_series:
      - series: xinqiao_ledger_given_up_entries_total{instance="a", job="xinqiao"}
        values: 0 1x60
      - series: xinqiao_member_leader{instance="a", job="xinqiao", member="gongan"}
        values: 1 1 0x60
      - series: xinqiao_member_sick{instance="a", job="xinqiao", member="gongan", fault="disk"}
        values: 0 0 0 1x8 0x50
    alert_rule_test:
      - {eval_time: 30s, alertname: XinqiaoLeaderSuspect}
      - {eval_time: 1m, alertname: XinqiaoLeaderSuspect}
      - {eval_time: 5m, alertname: XinqiaoLeaderSuspect}
      - {eval_time: 10m, alertname: XinqiaoLeaderSuspect}
      - {eval_time: 12m, alertname: XinqiaoLeaderSuspect}
      - eval_time: 2m
        alertname: XinqiaoMemberSick
        exp_alerts:
          - exp_labels: {severity: warning, job: xinqiao, instance: gongan, member: gongan, fault: disk}
            exp_annotations:
              summary: "The node of gongan runs but does not work: check its disk"
              summary_zh: "gongan 的节点在运行但无法正常工作，请检查其磁盘"
              runbook: deploy/runbooks/XinqiaoMemberSick.md
      - {eval_time: 5m, alertname: XinqiaoMemberSick}

  - name: a follower's closed Raft port does not excuse the leader
    interval: 15s
    input_series:
      - series: xinqiao_ledger_given_up_entries_total{instance="a", job="xinqiao"}
        values: 0 1x60
      - series: xinqiao_member_leader{instance="a", job="xinqiao", member="gongan"}
        values: 0x60
      - series: xinqiao_member_sick{instance="a", job="xinqiao", member="gongan", fault="raft-port"}
        values: 1x60
    alert_rule_test:
      - eval_time: 2m
        alertname: XinqiaoMemberSick
        exp_alerts:
          - exp_labels: {severity: warning, job: xinqiao, instance: gongan, member: gongan, fault: raft-port}
            exp_annotations:
              summary: "The node of gongan runs but does not work: check its Raft port"
              summary_zh: "gongan 的节点在运行但无法正常工作，请检查其 Raft 端口"
              runbook: deploy/runbooks/XinqiaoMemberSick.md
      - eval_time: 2m
        alertname: XinqiaoLeaderSuspect
        exp_alerts:
          - exp_labels: {severity: warning, job: xinqiao, instance: a, kind: withheld}
            exp_annotations:
              summary: "Node a: the leader does not do its work as it should (withheld)"
              summary_zh: "节点 a：主节点工作不正常（withheld）"
              runbook: deploy/runbooks/XinqiaoLeaderSuspect.md

  - name: a broken link to the leader is named
    interval: 15s
    input_series:
      - series: xinqiao_ledger_given_up_entries_total{instance="a", job="xinqiao"}
        values: 0 1x60
      - series: xinqiao_member_leader{instance="a", job="xinqiao", member="gongan"}
        values: 1x60
      - series: xinqiao_member_up{instance="a", job="xinqiao", member="gongan"}
        values: 0x60
      - series: xinqiao_member_sick{instance="a", job="xinqiao", member="minzheng", fault="leader-link"}
        values: 1x60
    alert_rule_test:
      - eval_time: 2m
        alertname: XinqiaoMemberSick
        exp_alerts:
          - exp_labels: {severity: warning, job: xinqiao, instance: minzheng, member: minzheng, fault: leader-link}
            exp_annotations:
              summary: "The node of minzheng runs but does not work: check its link to the leader"
              summary_zh: "minzheng 的节点在运行但无法正常工作，请检查其与主节点之间的链路"
              runbook: deploy/runbooks/XinqiaoMemberSick.md
      - {eval_time: 5m, alertname: XinqiaoLeaderSuspect}

  - name: a failed lookup is not blamed on the member
    interval: 15s
    input_series:
      - series: xinqiao_member_up{instance="a", job="xinqiao", member="gongan"}
        values: 0x10
      - series: xinqiao_member_lookup_failed{instance="a", job="xinqiao", member="gongan"}
        values: 1x10
    alert_rule_test:
      - {eval_time: 2m, alertname: XinqiaoMemberUnreachable}
      - eval_time: 2m
        alertname: XinqiaoDNSFailing
        exp_alerts:
          - exp_labels: {severity: warning, job: xinqiao, instance: a, member: gongan}
            exp_annotations:
              summary: "Node a: DNS does not resolve the address of gongan"
              summary_zh: "节点 a：DNS 无法解析 gongan 的地址"
              runbook: deploy/runbooks/XinqiaoDNSFailing.md

  - name: a sick node that reports only its health is still scraped
    interval: 15s
    input_series:
      - series: xinqiao_ready{instance="a", job="xinqiao", check="health"}
        values: 0x10
    alert_rule_test:
      - {eval_time: 2m, alertname: XinqiaoNotScraped}
