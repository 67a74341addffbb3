# Alerts for Xinqiao nodes. A node fails closed, so a critical alert means an outage, not a leak.
# The instance label names the node at fault: a scrape target, or the department ID of a member that other nodes
# report on. To read an alert's runbook, pass the annotation to `xinqiao manual`.
groups:
  - name: xinqiao
    rules:
      # Without a standby, a department is unavailable while its node is down. A restart takes less than 30 seconds.
      - alert: XinqiaoNodeDown
        expr: up{job="xinqiao"} == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "Node {{ $labels.instance }} is down, or Prometheus cannot reach it"
          summary_zh: "节点 {{ $labels.instance }} 已停机，或 Prometheus 无法连通"
          runbook: deploy/runbooks/XinqiaoNodeDown.md

      # Names a dead member from the metrics of the others. It takes the best report, so a scraped node that is cut off
      # blames nobody whom another one reaches. XinqiaoNodeDown covers the members that are scraped themselves.
      - alert: XinqiaoMemberUnreachable
        expr: >-
          max by (job, member) (xinqiao_member_up) == 0
          unless on (job, member) label_replace(up == 0, "member", "$1", "department", "(.+)")
          unless on (job, member) xinqiao_member_sick == 1
          unless on (job, member) xinqiao_member_lookup_failed == 1
        for: 30s
        labels:
          severity: warning
          instance: "{{ $labels.member }}"
        annotations:
          summary: "The node of {{ $labels.member }} is down, or no monitored node can reach it"
          summary_zh: "{{ $labels.member }} 的节点已停机，或受监控的节点均无法连通"
          runbook: deploy/runbooks/XinqiaoMemberUnreachable.md

      # Nodes report no fault for the victims of a sick member.
      - alert: XinqiaoMemberSick
        expr: max by (job, member, fault) (xinqiao_member_sick) == 1
        for: 30s
        labels:
          severity: warning
          instance: "{{ $labels.member }}"
        annotations:
          summary: >-
            The node of {{ $labels.member }} runs but does not work: check its
            {{ if eq $labels.fault "disk" }}disk
            {{- else if eq $labels.fault "keys" }}key agent and key device
            {{- else if eq $labels.fault "peer-port" }}peer port
            {{- else if eq $labels.fault "raft-port" }}Raft port
            {{- else if eq $labels.fault "leader-link" }}link to the leader
            {{- else if eq $labels.fault "clock" }}clock
            {{- else }}log{{ end }}
          summary_zh: >-
            {{ $labels.member }} 的节点在运行但无法正常工作，请检查其
            {{- if eq $labels.fault "disk" }}磁盘
            {{- else if eq $labels.fault "keys" }}密钥代理和密码设备
            {{- else if eq $labels.fault "peer-port" }}通信端口
            {{- else if eq $labels.fault "raft-port" }} Raft 端口
            {{- else if eq $labels.fault "leader-link" }}与主节点之间的链路
            {{- else if eq $labels.fault "clock" }}时钟
            {{- else }}日志{{ end }}
          runbook: deploy/runbooks/XinqiaoMemberSick.md

      # The member may be healthy, so the instance is the node whose lookup fails.
      - alert: XinqiaoDNSFailing
        expr: xinqiao_member_lookup_failed == 1
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: DNS does not resolve the address of {{ $labels.member }}"
          summary_zh: "节点 {{ $labels.instance }}：DNS 无法解析 {{ $labels.member }} 的地址"
          runbook: deploy/runbooks/XinqiaoDNSFailing.md

      # Without a target, every other alert would stay silent.
      - alert: XinqiaoNotScraped
        expr: absent(xinqiao_raft_leader) unless on () up{job="xinqiao"} == 0 unless on () xinqiao_ready
        for: 1m
        labels:
          severity: critical
          instance: none
        annotations:
          summary: "Prometheus scrapes no Xinqiao node"
          summary_zh: "Prometheus 没有采集任何信桥节点"
          runbook: deploy/runbooks/XinqiaoNotScraped.md

      # Without a leader nothing is appended, and without an entry nothing is released. An election takes seconds.
      - alert: XinqiaoNoLeader
        expr: xinqiao_raft_leader == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Node {{ $labels.instance }} knows no leader: nothing is released"
          summary_zh: "节点 {{ $labels.instance }} 不知道谁是主节点：不放行任何数据"
          runbook: deploy/runbooks/XinqiaoNoLeader.md

      # A node that has a leader can still be unable to exchange, for example without its key or a cosigning quorum.
      - alert: XinqiaoNotReady
        expr: >-
          xinqiao_ready == 0 unless on (job, instance) xinqiao_raft_leader == 0
          unless (xinqiao_ready{check="active"} and on (job, instance) xinqiao_standby_active == 0)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Node {{ $labels.instance }} is not ready: the check {{ $labels.check }} fails"
          summary_zh: "节点 {{ $labels.instance }} 未就绪：{{ $labels.check }} 检查未通过"
          runbook: deploy/runbooks/XinqiaoNotReady.md

      # A takeover needs less than 30 seconds.
      - alert: XinqiaoNoActiveHost
        expr: xinqiao_standby_active == 0 unless on (job, department) xinqiao_standby_active == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Node {{ $labels.instance }}: neither host of its department serves"
          summary_zh: "节点 {{ $labels.instance }}：本部门的两台主机均未提供服务"
          runbook: deploy/runbooks/XinqiaoNoActiveHost.md

      # Longer than a restart of the standby.
      - alert: XinqiaoStandbyUnpaired
        expr: xinqiao_standby_paired == 0 and xinqiao_standby_active == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }} has no paired standby: losing this host would lose data"
          summary_zh: "节点 {{ $labels.instance }} 没有已配对的备用主机：本机损坏将丢失数据"
          runbook: deploy/runbooks/XinqiaoStandbyUnpaired.md

      # The delay leaves time to deliver an export to both hosts.
      - alert: XinqiaoStandbyExportsOutdated
        expr: xinqiao_standby_exports_outdated > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: exports are missing or older than the active host's"
          summary_zh: "节点 {{ $labels.instance }}：导出文件缺失，或旧于主用主机上的文件"
          runbook: deploy/runbooks/XinqiaoStandbyExportsOutdated.md

      # Longer than the restart of one node.
      - alert: XinqiaoNoSpareNode
        expr: xinqiao_failure_tolerance == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: one more failed node can stop all exchanges"
          summary_zh: "节点 {{ $labels.instance }}：再有一个节点故障，全部交换就可能停止"
          runbook: deploy/runbooks/XinqiaoNoSpareNode.md

      # Denials and bad requests are not errors. The minimum count keeps one failure on a quiet node from alerting.
      - alert: XinqiaoAPIErrors
        expr: >-
          (sum without (route, status) (increase(xinqiao_api_requests_total{route=~"/api/.*", status=~"5.."}[5m])) >= 3)
          / sum without (route, status) (increase(xinqiao_api_requests_total{route=~"/api/.*"}[5m])) > 0.05
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: {{ $value | humanizePercentage }} of API requests fail"
          summary_zh: "节点 {{ $labels.instance }}：{{ $value | humanizePercentage }} 的接口请求失败"
          runbook: deploy/runbooks/XinqiaoAPIErrors.md

      # Files and evidence take as long as their size requires, and event streams stay open, so they do not count.
      - alert: XinqiaoAPISlow
        expr: >-
          histogram_quantile(0.95, sum without (route) (
            rate(xinqiao_api_request_seconds_bucket{route=~"/api/.*",
              route!~".*/(files|pieces)/.*|.*/(evidence|stream|redelivery)"}[5m])
          )) > 2.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: 5% of API requests take over {{ $value | humanizeDuration }}"
          summary_zh: "节点 {{ $labels.instance }}：5% 的接口请求耗时超过 {{ $value | humanizeDuration }}"
          runbook: deploy/runbooks/XinqiaoAPISlow.md

      # The timer runs nightly, so 26 hours mean a missed run. The metric is 0 if no backup is recorded.
      # A backup on either host of a pair counts for both.
      - alert: XinqiaoBackupOld
        expr: >-
          time() - xinqiao_backup_last_success_timestamp_seconds > 26 * 3600
          unless on (job, department)
          (time() - xinqiao_backup_last_success_timestamp_seconds{department!=""} <= 26 * 3600
            and xinqiao_standby_active)
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }} has had no successful backup for over 26 hours"
          summary_zh: "节点 {{ $labels.instance }} 已超过 26 小时没有成功备份"
          runbook: deploy/runbooks/XinqiaoBackupOld.md

      # For the data bureau: one node's metrics cover all members. A department that watches only itself can drop it.
      - alert: XinqiaoNetworkNeedsAction
        expr: max by (job, kind) (xinqiao_overview_findings) > 0
        for: 1h
        labels:
          instance: all-members
          severity: warning
        annotations:
          summary: "The network has {{ $value }} findings of the kind {{ $labels.kind }}; run xinqiao overview"
          summary_zh: "全网有 {{ $value }} 项 {{ $labels.kind }} 类问题需要处理，请运行 xinqiao overview"
          runbook: deploy/runbooks/XinqiaoNetworkNeedsAction.md

      # Each node reports the versions of all reachable members, its own included.
      - alert: XinqiaoVersionSkew
        expr: count without (version) (count without (member) (xinqiao_member_version_info)) > 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }} sees {{ $value }} different versions among the members"
          summary_zh: "节点 {{ $labels.instance }} 发现各成员运行着 {{ $value }} 个不同的版本"
          runbook: deploy/runbooks/XinqiaoVersionSkew.md

      # Entries wait for a checkpoint that a quorum of departments cosigns. A
      # holder stops releasing when its last release is uncosigned for 10 seconds. A
      # quiet ledger needs no new checkpoint, so age alone is no alert.
      - alert: XinqiaoCheckpointStale
        expr: >-
          xinqiao_ledger_cosigned_lag_entries > 0
          and time() - xinqiao_ledger_checkpoint_timestamp_seconds > 60
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Node {{ $labels.instance }}: {{ $value }} entries wait for a cosigned checkpoint"
          summary_zh: "节点 {{ $labels.instance }}：{{ $value }} 个条目等待检查点会签"
          runbook: deploy/runbooks/XinqiaoCheckpointStale.md

      # Somebody forged, forked or damaged something, or an engine is wrong. No
      # `for`: one is enough. The figures start at 0 with the process and never fall
      # while it runs, so the alert stays until somebody has looked.
      - alert: XinqiaoVerificationFailed
        expr: >-
          label_replace(xinqiao_ledger_verification_failures_total > 0, "kind", "signature", "", "")
          or label_replace(xinqiao_ledger_split_views_total > 0, "kind", "split-view", "", "")
          or label_replace(xinqiao_ledger_halted > 0, "kind", "halted", "", "")
          or label_replace(xinqiao_crypto_engine_mismatch_total > 0, "kind", "engine-mismatch", "", "")
        labels:
          severity: critical
        annotations:
          summary: "Node {{ $labels.instance }}: the ledger does not verify ({{ $labels.kind }})"
          summary_zh: "节点 {{ $labels.instance }}：台账未通过验证（{{ $labels.kind }}）"
          runbook: deploy/runbooks/XinqiaoVerificationFailed.md

      # Signed tree heads contradict each other, or somebody wanted one cosigned that
      # contradicts this node's. One is enough. Files stay over a restart, and the alert
      # with them, until an officer has taken them away.
      - alert: XinqiaoForkEvidence
        expr: >-
          label_replace(xinqiao_ledger_fork_files > 0, "kind", "evidence", "", "")
          or label_replace(xinqiao_ledger_contradictions_total > 0, "kind", "contradiction", "", "")
          or label_replace(xinqiao_ledger_refused_heads_total > 0, "kind", "refused-head", "", "")
          or label_replace(xinqiao_ledger_set_backs_total > 0, "kind", "set-back", "", "")
        labels:
          severity: critical
        annotations:
          summary: "Node {{ $labels.instance }}: somebody shows another ledger than this one ({{ $labels.kind }})"
          summary_zh: "节点 {{ $labels.instance }}：有人出示了与本节点不同的台账（{{ $labels.kind }}）"
          runbook: deploy/runbooks/XinqiaoForkEvidence.md

      # What a leader does that withholds entries or dates them wrongly, and what a fault
      # looks like as well. Lost entries are no surprise after the leader or the node itself was sick, or without a
      # quorum. The delay leaves time to find that out.
      - alert: XinqiaoLeaderSuspect
        expr: >-
          label_replace(increase(xinqiao_ledger_given_up_entries_total[10m]) > 0, "kind", "withheld", "", "")
            unless on (job, instance) (
              (max_over_time(xinqiao_member_sick[11m]) == 1 or min_over_time(xinqiao_member_up[11m]) == 0)
              and on (job, instance, member) max_over_time(xinqiao_member_leader[11m]) == 1
            )
            unless on (job, instance) min_over_time(xinqiao_ready{check=~"health|leader"}[11m]) == 0
          or label_replace(increase(xinqiao_ledger_backdated_entries_total[10m]) > 0, "kind", "backdated", "", "")
          or label_replace(increase(xinqiao_ledger_late_frames_total[10m]) > 0, "kind", "forward-dated", "", "")
        for: 45s
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: the leader does not do its work as it should ({{ $labels.kind }})"
          summary_zh: "节点 {{ $labels.instance }}：主节点工作不正常（{{ $labels.kind }}）"
          runbook: deploy/runbooks/XinqiaoLeaderSuspect.md

      # A running member does not cosign. Nothing stops yet, but the next failure may cost the quorum. On an idle ledger
      # only the leader learns that a member has caught up, so other nodes count only after a recent checkpoint.
      - alert: XinqiaoWitnessLagging
        expr: >-
          min by (job, member) (
            xinqiao_member_cosign_lagging and on (job, instance)
            (time() - xinqiao_ledger_checkpoint_timestamp_seconds < 240 or xinqiao_raft_state{state="leader"} == 1)
          ) == 1
          unless max by (job, member) (xinqiao_member_up) == 0
          unless on (job, member) xinqiao_member_sick == 1
        for: 5m
        labels:
          severity: warning
          instance: "{{ $labels.member }}"
        annotations:
          summary: "The node of {{ $labels.member }} is running but has not cosigned for minutes"
          summary_zh: "{{ $labels.member }} 的节点正在运行，但已有几分钟没有会签"
          runbook: deploy/runbooks/XinqiaoWitnessLagging.md

      # Somebody votes in Raft whom the authority has not signed as a voter. No node
      # cosigns meanwhile. The leader mends it in seconds when it can.
      - alert: XinqiaoUnsignedVoter
        expr: xinqiao_raft_unsigned_voters > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Node {{ $labels.instance }}: {{ $value }} voters without a signed membership; nothing is cosigned"
          summary_zh: "节点 {{ $labels.instance }}：{{ $value }} 个投票节点未经主管部门签署，各节点停止会签"
          runbook: deploy/runbooks/XinqiaoUnsignedVoter.md

      - alert: XinqiaoSignersReplaced
        expr: time() - xinqiao_member_signers_replaced_timestamp_seconds < 3 * 86400
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Both signers of {{ $labels.member }} were replaced; confirm it with that department"
          summary_zh: "{{ $labels.member }} 的两名签署人均已更换，请向该部门核实"
          runbook: deploy/runbooks/XinqiaoSignersReplaced.md

      # The law gives a department so many working days to answer another's request, and
      # holds it to account for being late without a reason.
      - alert: XinqiaoShareRequestLate
        expr: xinqiao_share_requests_late{turn="own"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: {{ $value }} share requests should have been answered by now"
          summary_zh: "节点 {{ $labels.instance }}：{{ $value }} 件共享申请逾期未办"
          runbook: deploy/runbooks/XinqiaoShareRequestLate.md

      # Somebody's case rests on a value that may be wrong, and the time to verify it is over.
      - alert: XinqiaoCorrectionLate
        expr: xinqiao_corrections_late{turn="own"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: {{ $value }} corrections should have been answered by now"
          summary_zh: "节点 {{ $labels.instance }}：{{ $value }} 件校核申请逾期未答复"
          runbook: deploy/runbooks/XinqiaoCorrectionLate.md

      # What is published is in force at once, so nobody may have looked at what others are given.
      - alert: XinqiaoCatalogueUnreviewed
        expr: xinqiao_catalogue_reviews_late{whose="own"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: the sharing authority should have reviewed the department's catalogue by now"
          summary_zh: "节点 {{ $labels.instance }}：共享主管部门逾期未审核本部门的目录"
          runbook: deploy/runbooks/XinqiaoCatalogueUnreviewed.md

      # Data is kept for longer than its holder permits. The figure leaves a day to whoever disposes of it each night.
      - alert: XinqiaoDisposalOverdue
        expr: xinqiao_disposals_overdue{turn="own"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: the data of {{ $value }} answers should have been disposed of by now"
          summary_zh: "节点 {{ $labels.instance }}：{{ $value }} 项答复的数据逾期未处置"
          runbook: deploy/runbooks/XinqiaoDisposalOverdue.md

      # Who forges consents is found out by those whom this department asks about them.
      - alert: XinqiaoConsentUnasked
        expr: xinqiao_consents_unconfirmed_late > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: people should have been asked about {{ $value }} consents by now"
          summary_zh: "节点 {{ $labels.instance }}：{{ $value }} 项同意逾期未向当事人核实"
          runbook: deploy/runbooks/XinqiaoConsentUnasked.md

      # Whoever has such a licence is turned away at counters, or soon will be. One that nobody
      # asks for alarms nobody.
      - alert: XinqiaoLicenceLapses
        expr: xinqiao_licences_lapsing > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: {{ $value }} licences that departments ask for {{ if eq $labels.state \"soon\" }}end within a week{{ else }}have ended{{ end }}"
          summary_zh: "节点 {{ $labels.instance }}：其他部门正在查询的 {{ $value }} 份证照{{ if eq $labels.state \"soon\" }}将在一周内到期{{ else }}已经到期{{ end }}"
          runbook: deploy/runbooks/XinqiaoLicenceLapses.md

      # Somebody's records were opened without consent, by this department or here. No
      # `for`: its people know of it before it is over. The alert stays until another
      # department has reviewed it, and while this one may use no other.
      - alert: XinqiaoEmergencyAccess
        expr: >-
          label_replace(xinqiao_emergencies_unreviewed{side!="others"} > 0, "kind", "unreviewed", "", "")
          or label_replace(xinqiao_emergencies_doubted > 0, "kind", "doubted", "", "")
          or label_replace(xinqiao_emergency_right_suspended > 0, "kind", "suspended", "", "")
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: emergency access ({{ $labels.kind }})"
          summary_zh: "节点 {{ $labels.instance }}：应急访问（{{ $labels.kind }}）"
          runbook: deploy/runbooks/XinqiaoEmergencyAccess.md

      # No `for`: the node has already weighed the evidence. Muting or reviewing a flag ends its alert.
      - alert: XinqiaoFlagsOpen
        expr: xinqiao_review_flags_open > 0
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: {{ $value }} open misuse flags ({{ $labels.rule }})"
          summary_zh: "节点 {{ $labels.instance }}：{{ $value }} 条预警待处理（{{ $labels.rule }}）"
          runbook: deploy/runbooks/XinqiaoFlagsOpen.md

      - alert: XinqiaoWebhookFailing
        expr: xinqiao_webhook_dead_letters > 0 or xinqiao_webhook_oldest_seconds > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: events do not reach a webhook"
          summary_zh: "节点 {{ $labels.instance }}：事件未能送达 Webhook"
          runbook: deploy/runbooks/XinqiaoWebhookFailing.md

      - alert: XinqiaoSyslogBehind
        expr: xinqiao_syslog_oldest_seconds > 600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: audit events do not reach the log collector"
          summary_zh: "节点 {{ $labels.instance }}：审计事件未能送达日志平台"
          runbook: deploy/runbooks/XinqiaoSyslogBehind.md

      # Even an idle ledger is stamped daily. A node without a time-stamping authority reports 0 for both times.
      - alert: XinqiaoTimestampsFailing
        expr: >-
          xinqiao_timestamps_failing == 1
          or (xinqiao_timestamps_last_success_timestamp_seconds != 0) < time() - 25 * 3600
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }} obtains no valid time-stamps"
          summary_zh: "节点 {{ $labels.instance }}：未能取得有效的时间戳"
          runbook: deploy/runbooks/XinqiaoTimestampsFailing.md

      - alert: XinqiaoTimestampsExpiry
        expr: (xinqiao_timestamps_not_after_timestamp_seconds != 0) <= time() + 30 * 86400
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: time-stamps are valid only until {{ $value | humanizeTimestamp }}"
          summary_zh: "节点 {{ $labels.instance }}：时间戳的有效期至 {{ $value | humanizeTimestamp }}"
          runbook: deploy/runbooks/XinqiaoTimestampsExpiry.md

      - alert: XinqiaoLogDropped
        expr: sum without (level) (increase(xinqiao_log_dropped_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }} drops log lines, because its log cannot be written"
          summary_zh: "节点 {{ $labels.instance }}：日志无法写入，部分日志行已被丢弃"
          runbook: deploy/runbooks/XinqiaoLogDropped.md

      # People have a right to be told what a department has got about them. Three days
      # are longer than a weekend: nobody fetches the notices, or nobody sends them.
      - alert: XinqiaoNoticeOverdue
        expr: xinqiao_notices_oldest_due_seconds > 3 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: somebody has not been told for {{ $value | humanizeDuration }} what was asked about them"
          summary_zh: "节点 {{ $labels.instance }}：已有 {{ $value | humanizeDuration }} 未告知某位当事人其信息被查询"
          runbook: deploy/runbooks/XinqiaoNoticeOverdue.md

      # Without a current revocation list nothing is given on consents that people have signed
      # with their own keys. CAs publish the next one hours before.
      - alert: XinqiaoPersonListsEnd
        expr: xinqiao_person_crl_not_after_timestamp_seconds > 0 and xinqiao_person_crl_not_after_timestamp_seconds - time() < 3600
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: a revocation list of people's certificates has ended, or does within the hour"
          summary_zh: "节点 {{ $labels.instance }}：个人证书的吊销列表已经到期，或者将在一小时内到期"
          runbook: deploy/runbooks/XinqiaoPersonListsEnd.md

      - alert: XinqiaoQuota
        expr: xinqiao_quota_used / xinqiao_quota_limit >= 0.8
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: {{ $value | humanizePercentage }} of the quota {{ $labels.quota }} is used"
          summary_zh: "节点 {{ $labels.instance }}：配额 {{ $labels.quota }} 已用 {{ $value | humanizePercentage }}"
          runbook: deploy/runbooks/XinqiaoQuota.md

      - alert: XinqiaoLimitReached
        expr: xinqiao_limit_reached == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: {{ $labels.name }} has reached the limit {{ $labels.limit }}"
          summary_zh: "节点 {{ $labels.instance }}：{{ $labels.name }} 已达到上限 {{ $labels.limit }}"
          runbook: deploy/runbooks/XinqiaoLimitReached.md

      # Everything else in a node's inventory.
      - alert: XinqiaoExpiry
        expr: xinqiao_expiry_timestamp_seconds{kind!="person-crl"} <= time() + 30 * 86400
        labels:
          severity: warning
        annotations:
          summary: >-
            Node {{ $labels.instance }}: {{ $labels.kind }} is valid only until
            {{ $value | humanizeTimestamp }}; renew it with {{ $labels.renew }}
          summary_zh: >-
            节点 {{ $labels.instance }}：{{ $labels.kind }} 的有效期至
            {{ $value | humanizeTimestamp }}，续期命令：{{ $labels.renew }}
          runbook: deploy/runbooks/XinqiaoExpiry.md

      # A node that cannot write stops, and never half-writes. 5 GiB are some days of a busy one.
      - alert: XinqiaoDiskFull
        expr: xinqiao_disk_free_bytes < 5 * 1024^3
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: {{ $value | humanize1024 }}B are left on its disk; when it is full, the node stops"
          summary_zh: "节点 {{ $labels.instance }}：磁盘剩余 {{ $value | humanize1024 }}B，写满后节点停止"
          runbook: deploy/runbooks/XinqiaoDiskFull.md

      # The short window keeps a single large write, such as a backup, from alerting.
      - alert: XinqiaoDiskFilling
        expr: >-
          predict_linear(xinqiao_disk_free_bytes[6h], 86400) < 0
          and predict_linear(xinqiao_disk_free_bytes[30m], 86400) < 0
          and xinqiao_disk_free_bytes
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: at the present rate, its disk will be full within 24 hours"
          summary_zh: "节点 {{ $labels.instance }}：按当前速度，磁盘将在 24 小时内写满"
          runbook: deploy/runbooks/XinqiaoDiskFilling.md

      # A leader steps down above 30 ms. The mean keeps its last value while nothing is written.
      - alert: XinqiaoSlowFsync
        expr: xinqiao_raft_log_write_seconds > 0.03 and changes(xinqiao_raft_commit_index[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: a write with fsync takes {{ $value | humanizeDuration }}"
          summary_zh: "节点 {{ $labels.instance }}：一次写入并落盘耗时 {{ $value | humanizeDuration }}"
          runbook: deploy/runbooks/XinqiaoSlowFsync.md

      # Restarting three voters in turn causes at most three elections.
      - alert: XinqiaoFrequentElections
        expr: changes(xinqiao_raft_term[15m]) >= 4
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }} has seen {{ $value }} elections in 15 minutes"
          summary_zh: "节点 {{ $labels.instance }} 在 15 分钟内经历了 {{ $value }} 次选举"
          runbook: deploy/runbooks/XinqiaoFrequentElections.md

      # A restart of the source takes less than five minutes. The second part finds a source that passes its probe but
      # fails requests.
      - alert: XinqiaoSourceSilent
        expr: >-
          xinqiao_item_source_failing > 0
          or increase(xinqiao_item_failures_total[4m]) >= 3 unless xinqiao_item_held > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: a system of the department does not answer it, and others get no records from there{{ with $labels.item }} (item {{ . }}){{ end }}"
          summary_zh: "节点 {{ $labels.instance }}：本部门的一个业务系统没有应答，其他部门查询不到其中的记录{{ with $labels.item }}（目录项 {{ . }}）{{ end }}"
          runbook: deploy/runbooks/XinqiaoSourceSilent.md

      # Bad data does not heal by itself. The delay leaves time to repeat a faulty export.
      - alert: XinqiaoSourceData
        expr: xinqiao_source_items_unreliable > 0 unless xinqiao_source_items_unreliable == xinqiao_source_items_held
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: some requests are denied because of faults in a source's data"
          summary_zh: "节点 {{ $labels.instance }}：数据源中的数据有误，部分查询会被拒绝"
          runbook: deploy/runbooks/XinqiaoSourceData.md

      # The delay lets an ordinary reload finish.
      - alert: XinqiaoSourceHeld
        expr: xinqiao_item_held > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: a source is empty, has shrunk or is being reloaded; absences and totals are withheld{{ with $labels.item }} (item {{ . }}){{ end }}"
          summary_zh: "节点 {{ $labels.instance }}：数据源为空、大幅缩减或正在重新装载，暂不答复“无记录”和汇总结果{{ with $labels.item }}（目录项 {{ . }}）{{ end }}"
          runbook: deploy/runbooks/XinqiaoSourceHeld.md

  - name: xinqiao-availability
    rules:
      # The availability objective: the share of a node's exchanges that must succeed over 30 days. Change it only here.
      - record: xinqiao:availability:objective
        expr: vector(0.995)

      - record: xinqiao:exchanges:rate5m
        expr: sum without (peer, result) (rate(xinqiao_peer_exchanges_total[5m]))
      - record: xinqiao:exchange_failures:rate5m
        expr: sum without (peer, result) (rate(xinqiao_peer_exchanges_total{result="failure"}[5m]))

      # The share of failures, divided by the share that the objective allows. A window without exchanges has no value.
      - record: xinqiao:availability:burn_rate5m
        expr: >-
          xinqiao:exchange_failures:rate5m / (xinqiao:exchanges:rate5m > 0)
          / (1 - scalar(xinqiao:availability:objective))
      - record: xinqiao:availability:burn_rate30m
        expr: >-
          sum_over_time(xinqiao:exchange_failures:rate5m[30m]) / (sum_over_time(xinqiao:exchanges:rate5m[30m]) > 0)
          / (1 - scalar(xinqiao:availability:objective))
      - record: xinqiao:availability:burn_rate1h
        expr: >-
          sum_over_time(xinqiao:exchange_failures:rate5m[1h]) / (sum_over_time(xinqiao:exchanges:rate5m[1h]) > 0)
          / (1 - scalar(xinqiao:availability:objective))
      - record: xinqiao:availability:burn_rate6h
        expr: >-
          sum_over_time(xinqiao:exchange_failures:rate5m[6h]) / (sum_over_time(xinqiao:exchanges:rate5m[6h]) > 0)
          / (1 - scalar(xinqiao:availability:objective))
      - record: xinqiao:availability:burn_rate3d
        expr: >-
          sum_over_time(xinqiao:exchange_failures:rate5m[3d]) / (sum_over_time(xinqiao:exchanges:rate5m[3d]) > 0)
          / (1 - scalar(xinqiao:availability:objective))

      # 2% of the error budget in an hour, or 5% in six hours. The short windows end the alert soon after the fault. The
      # minimum count keeps a few failures on a quiet node from alerting.
      - alert: XinqiaoErrorBudgetFastBurn
        expr: >-
          (xinqiao:availability:burn_rate1h > 14.4 and xinqiao:availability:burn_rate5m > 14.4
            or xinqiao:availability:burn_rate6h > 6 and xinqiao:availability:burn_rate30m > 6)
          and sum without (peer, result) (increase(xinqiao_peer_exchanges_total{result="failure"}[1h])) >= 5
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Node {{ $labels.instance }}: its exchanges as {{ $labels.role }} fail far more often than the objective allows"
          summary_zh: "节点 {{ $labels.instance }}：作为{{ if eq $labels.role \"holder\" }}提供部门{{ else }}需求部门{{ end }}的交换失败率远超可用性目标允许的范围"
          runbook: deploy/runbooks/XinqiaoErrorBudgetFastBurn.md

      # 10% of the error budget in three days.
      - alert: XinqiaoErrorBudgetSlowBurn
        expr: >-
          xinqiao:availability:burn_rate3d > 1 and xinqiao:availability:burn_rate6h > 1
          and sum without (peer, result) (increase(xinqiao_peer_exchanges_total{result="failure"}[6h])) >= 5
          unless on (job, instance, role) ALERTS{alertname="XinqiaoErrorBudgetFastBurn"}
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }}: its exchanges as {{ $labels.role }} keep failing more often than the objective allows"
          summary_zh: "节点 {{ $labels.instance }}：作为{{ if eq $labels.role \"holder\" }}提供部门{{ else }}需求部门{{ end }}的交换失败率持续超出可用性目标允许的范围"
          runbook: deploy/runbooks/XinqiaoErrorBudgetSlowBurn.md

  - name: xinqiao-dashboards
    rules:
      # Always 1, also for a node that is down. The label node is its name on the dashboards: the department, with the
      # address if the department has two hosts, or only the address if the target has no department label.
      - record: xinqiao:node:info
        expr: >-
          label_replace(0 * up{job="xinqiao", department!=""} + 1, "node", "$1", "department", "(.+)")
            and on (department) count by (department) (up{job="xinqiao"}) == 1
          or on (instance) label_join(0 * up{job="xinqiao", department!=""} + 1, "node", " @ ", "department", "instance")
          or on (instance) label_replace(0 * up{job="xinqiao"} + 1, "node", "$1", "instance", "(.+)")
