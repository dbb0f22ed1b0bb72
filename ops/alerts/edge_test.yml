rule_files: [edge.yml]
evaluation_interval: 15s
tests:
  - name: an alarm of a node is an alert with the page of that alarm
    interval: 15s
    input_series:
      - series: 'meridian_edge_alarm{region="north",node="north-1",alarm="disk_failed",severity="critical"}'
        values: '0 1x20'
      - series: 'meridian_edge_alarm{region="north",node="north-1",alarm="clock_skew",severity="warning"}'
        values: '1x10 0x30'
      - series: 'meridian_edge_alarm{region="north",node="north-1",alarm="peer_refused",severity="warning"}'
        values: '0 1x20 0x30' # one event, held for five minutes
    alert_rule_test:
      - eval_time: 15s
        alertname: MeridianEdgeAlarmCritical
        exp_alerts: []
      - eval_time: 60s
        alertname: MeridianEdgeAlarmCritical
        exp_alerts:
          - exp_labels: {severity: critical, region: north, node: north-1, alarm: disk_failed}
            exp_annotations: {summary: "north-1 of north: disk_failed", runbook: ops/runbooks/disk_failed.md}
      - eval_time: 4m
        alertname: MeridianEdgeAlarmWarning
        exp_alerts:
          - exp_labels: {severity: warning, region: north, node: north-1, alarm: peer_refused}
            exp_annotations: {summary: "north-1 of north: peer_refused", runbook: ops/runbooks/peer_refused.md}
      - eval_time: 6m
        alertname: MeridianEdgeAlarmWarning
        exp_alerts: []
  - name: uncharged usage alerts within the five minutes for which its alarm lasts
    interval: 15s
    input_series:
      - series: 'meridian_edge_alarm{region="north",node="north-1",alarm="usage_uncharged",severity="warning"}'
        values: '1x19 0x10'
    alert_rule_test:
      - eval_time: 2m
        alertname: MeridianEdgeAlarmWarning
        exp_alerts:
          - exp_labels: {severity: warning, region: north, node: north-1, alarm: usage_uncharged}
            exp_annotations: {summary: "north-1 of north: usage_uncharged", runbook: ops/runbooks/usage_uncharged.md}
  - name: a region none of whose nodes is seen any more is gone, one with a node left is not
    interval: 15s
    input_series:
      - series: 'meridian_edge_raft_leader{region="north",node="north-1"}'
        values: '1x4 stale _x20'
      - series: 'meridian_edge_raft_leader{region="south",node="south-1"}'
        values: '1x4 stale _x20'
      - series: 'meridian_edge_raft_leader{region="south",node="south-2"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 1m
        alertname: MeridianRegionGone
        exp_alerts: []
      - eval_time: 3m
        alertname: MeridianRegionGone
        exp_alerts:
          - exp_labels: {severity: critical, region: north}
            exp_annotations: {summary: "no node of region north responds", runbook: ops/runbooks/region_no_leader.md}
  - name: a region whose nodes all follow has no leader, one with a leader has
    interval: 15s
    input_series:
      - series: 'meridian_edge_raft_leader{region="north",node="north-1"}'
        values: '1 0x20'
      - series: 'meridian_edge_raft_leader{region="north",node="north-2"}'
        values: '0x20'
      - series: 'meridian_edge_raft_leader{region="south",node="south-1"}'
        values: '1x20'
      - series: 'meridian_edge_raft_term{region="south",node="south-1"}'
        values: '1 2 3 4 5 6x60'
    alert_rule_test:
      - eval_time: 60s
        alertname: MeridianRegionHasNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, region: north}
            exp_annotations: {summary: "region north has no leader: no accounting is acknowledged", runbook: ops/runbooks/region_no_leader.md}
      - eval_time: 2m
        alertname: MeridianLeaderChanges
        exp_alerts:
          - exp_labels: {severity: warning, region: south}
            exp_annotations: {summary: "region south changed its leader 5 times in 15 minutes", runbook: ops/runbooks/leader_changes.md}
  - name: processes that do not answer, a slow disk, a lag
    interval: 1m
    input_series:
      - series: 'up{job="meridian-edge",instance="north-1:8090"}'
        values: '1 0x20'
      - series: 'up{job="other",instance="x"}'
        values: '0x20'
      - series: 'meridian_edge_disk_sync_seconds_sum{region="north",node="north-1"}'
        values: '0+30x20'
      - series: 'meridian_edge_disk_sync_seconds_count{region="north",node="north-1"}'
        values: '0+150x20'
      - series: 'meridian_edge_disk_sync_seconds_sum{region="north",node="north-2"}'
        values: '0+1x20'
      - series: 'meridian_edge_disk_sync_seconds_count{region="north",node="north-2"}'
        values: '0+150x20'
      - series: 'meridian_edge_raft_stale{region="north",node="north-2"}'
        values: '1x20'
      - series: 'meridian_edge_raft_leader_heard_seconds{region="north",node="north-2"}'
        values: '0x20'
      - series: 'meridian_edge_raft_stale{region="north",node="north-3"}'
        values: '1x20'
      - series: 'meridian_edge_raft_leader_heard_seconds{region="north",node="north-3"}'
        values: '60x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: MeridianNodeDown
        exp_alerts:
          - exp_labels: {severity: warning, job: meridian-edge, instance: "north-1:8090"}
            exp_annotations: {summary: "north-1:8090 is not responding", runbook: ops/runbooks/node_down.md}
      - eval_time: 12m
        alertname: MeridianFsyncSlow
        exp_alerts:
          - exp_labels: {severity: warning, region: north, node: north-1}
            exp_annotations: {summary: "a disk sync takes 200ms on north-1", runbook: ops/runbooks/fsync_slow.md}
      - eval_time: 5m
        alertname: MeridianApplyLag
        exp_alerts:
          - exp_labels: {severity: warning, region: north, node: north-2}
            exp_annotations: {summary: "north-2 is behind the Raft log", runbook: ops/runbooks/apply_lag.md}
  - name: RADIUS that is slow, drops and refuses
    interval: 1m
    input_series:
      - series: 'meridian_edge_radius_latency_seconds_bucket{region="north",node="north-1",port="auth",le="1"}'
        values: '0+90x20'
      - series: 'meridian_edge_radius_latency_seconds_bucket{region="north",node="north-1",port="auth",le="2.5"}'
        values: '0+100x20'
      - series: 'meridian_edge_radius_latency_seconds_bucket{region="north",node="north-1",port="auth",le="+Inf"}'
        values: '0+100x20'
      - series: 'meridian_edge_radius_dropped_total{region="north",node="north-1",port="auth",reason="authenticator"}'
        values: '0+120x20'
      - series: 'meridian_edge_radius_dropped_total{region="north",node="north-1",port="acct",reason="in_progress"}'
        values: '0+6000x20'
      - series: 'meridian_edge_auth_rejects_total{region="north",node="north-1",reason="unpaid"}'
        values: '0+120x20'
      - series: 'meridian_edge_auth_accepts_total{region="north",node="north-1"}'
        values: '0+60x20'
      - series: 'meridian_edge_auth_rejects_total{region="south",node="south-1",reason="unpaid"}'
        values: '0+120x20'
      - series: 'meridian_edge_auth_accepts_total{region="south",node="south-1"}'
        values: '0+240x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: MeridianRadiusSlow
        exp_alerts:
          - exp_labels: {severity: warning, region: north, node: north-1, port: auth}
            exp_annotations: {summary: "1% of the auth responses of north-1 take longer than a second", runbook: ops/runbooks/radius_slow.md}
      - eval_time: 15m
        alertname: MeridianRadiusDropped
        exp_alerts:
          - exp_labels: {severity: warning, region: north, node: north-1, reason: authenticator}
            exp_annotations: {summary: "north-1 drops 2 packets a second: authenticator", runbook: ops/runbooks/radius_dropped.md}
      - eval_time: 18m
        alertname: MeridianLoginsRejected
        exp_alerts:
          - exp_labels: {severity: critical, region: north}
            exp_annotations: {summary: "region north rejects most logins", runbook: ops/runbooks/logins_rejected.md}
  - name: what waits, what lacks, what runs over
    interval: 1m
    input_series:
      - series: 'meridian_edge_ledger_backlog_age_seconds{region="north",node="north-1"}'
        values: '7200x20'
      - series: 'meridian_edge_leases{region="north",node="north-1"}'
        values: '1000x20'
      - series: 'meridian_edge_leases_wanting{region="north",node="north-1"}'
        values: '51x20'
      - series: 'meridian_edge_leases{region="south",node="south-1"}'
        values: '1000x20'
      - series: 'meridian_edge_leases_wanting{region="south",node="south-1"}'
        values: '49x20'
      - series: 'meridian_edge_overrun_micro_total{region="north",node="north-1"}'
        values: '0+5000000x60'
      - series: 'meridian_edge_overrun_micro_total{region="south",node="south-1"}'
        values: '0+1000000x60'
    alert_rule_test:
      - eval_time: 10m
        alertname: MeridianBacklogOld
        exp_alerts:
          - exp_labels: {severity: warning, region: north}
            exp_annotations: {summary: "entries of region north have waited for the centre for 2h 0m 0s", runbook: ops/runbooks/backlog_old.md}
      - eval_time: 12m
        alertname: MeridianLeasesWanting
        exp_alerts:
          - exp_labels: {severity: warning, region: north}
            exp_annotations: {summary: "51 leases of region north are empty and waiting for the centre", runbook: ops/runbooks/leases_wanting.md}
      - eval_time: 60m
        alertname: MeridianOverrunRising
        exp_alerts:
          - exp_labels: {severity: warning, region: north}
            exp_annotations: {summary: "overrun of 3e+08 micro-units within an hour in region north", runbook: ops/runbooks/overrun_rising.md}
