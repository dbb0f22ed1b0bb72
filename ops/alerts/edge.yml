# Alert rules about the nodes of regions. Each names its page in ops/runbooks.
# `make test` checks them with promtool (edge_test.yml).
groups:
  - name: meridian-edge
    rules:
      # Every alarm that a node raises, by its own name.
      - alert: MeridianEdgeAlarmCritical
        expr: meridian_edge_alarm{severity="critical"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.region }}: {{ $labels.alarm }}"
          runbook: "ops/runbooks/{{ $labels.alarm }}.md"
      # An alarm about a single event is held for five minutes: longer must not be asked for.
      - alert: MeridianEdgeAlarmWarning
        expr: meridian_edge_alarm{severity="warning"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.region }}: {{ $labels.alarm }}"
          runbook: "ops/runbooks/{{ $labels.alarm }}.md"

      - alert: MeridianNodeDown
        expr: up{job=~"meridian-.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          runbook: ops/runbooks/node_down.md
      - alert: MeridianRegionHasNoLeader
        expr: max by (region) (meridian_edge_raft_leader) == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "region {{ $labels.region }} has no leader: no accounting is acknowledged"
          runbook: ops/runbooks/region_no_leader.md
      # With no node up there is no series to say so.
      - alert: MeridianRegionGone
        expr: |
          count by (region) (max_over_time(meridian_edge_raft_leader[1h]))
            unless count by (region) (meridian_edge_raft_leader)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "no node of region {{ $labels.region }} responds"
          runbook: ops/runbooks/region_no_leader.md
      - alert: MeridianLeaderChanges
        expr: max by (region) (changes(meridian_edge_raft_term[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: "region {{ $labels.region }} changed its leader {{ $value }} times in 15 minutes"
          runbook: ops/runbooks/leader_changes.md
      - alert: MeridianApplyLag
        expr: meridian_edge_raft_stale == 1 and meridian_edge_raft_leader_heard_seconds < 10
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is behind the Raft log"
          runbook: ops/runbooks/apply_lag.md
      - alert: MeridianFsyncSlow
        expr: rate(meridian_edge_disk_sync_seconds_sum[5m]) / rate(meridian_edge_disk_sync_seconds_count[5m]) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a disk sync takes {{ $value | humanizeDuration }} on {{ $labels.node }}"
          runbook: ops/runbooks/fsync_slow.md

      - alert: MeridianRadiusSlow
        expr: histogram_quantile(0.99, sum by (region, node, port, le) (rate(meridian_edge_radius_latency_seconds_bucket[5m]))) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "1% of the {{ $labels.port }} responses of {{ $labels.node }} take longer than a second"
          runbook: ops/runbooks/radius_slow.md
      - alert: MeridianRadiusDropped
        expr: sum by (region, node, reason) (rate(meridian_edge_radius_dropped_total{reason!~"in_progress|replaced|closing|not_ready"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} drops {{ $value }} packets a second: {{ $labels.reason }}"
          runbook: ops/runbooks/radius_dropped.md
      - alert: MeridianLoginsRejected
        expr: |
          sum by (region) (rate(meridian_edge_auth_rejects_total[10m]))
            > sum by (region) (rate(meridian_edge_auth_accepts_total[10m]))
          and sum by (region) (rate(meridian_edge_auth_rejects_total[10m])) > 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "region {{ $labels.region }} rejects most logins"
          runbook: ops/runbooks/logins_rejected.md

      - alert: MeridianBacklogOld
        expr: max by (region) (meridian_edge_ledger_backlog_age_seconds) > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "entries of region {{ $labels.region }} have waited for the centre for {{ $value | humanizeDuration }}"
          runbook: ops/runbooks/backlog_old.md
      - alert: MeridianLeasesWanting
        expr: max by (region) (meridian_edge_leases_wanting) > 0.05 * max by (region) (meridian_edge_leases)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} leases of region {{ $labels.region }} are empty and waiting for the centre"
          runbook: ops/runbooks/leases_wanting.md
      - alert: MeridianOverrunRising
        expr: max by (region) (increase(meridian_edge_overrun_micro_total[1h])) > 100e6
        labels: {severity: warning}
        annotations:
          summary: "overrun of {{ $value }} micro-units within an hour in region {{ $labels.region }}"
          runbook: ops/runbooks/overrun_rising.md
