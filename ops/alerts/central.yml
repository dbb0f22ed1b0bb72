# Alert rules about the centre. Each names its page in ops/runbooks.
# `make test` checks them with promtool (central_test.yml).
groups:
  - name: meridian-central
    rules:
      # Every alarm that a server raises, by its own name.
      - alert: MeridianCentralAlarmCritical
        expr: meridian_central_alarm{severity="critical"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "centre server {{ $labels.instance }}: {{ $labels.alarm }}"
          runbook: "ops/runbooks/{{ $labels.alarm }}.md"
      # An alarm about a single event is held for five minutes: longer must not be asked for.
      - alert: MeridianCentralAlarmWarning
        expr: meridian_central_alarm{severity="warning"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "centre server {{ $labels.instance }}: {{ $labels.alarm }}"
          runbook: "ops/runbooks/{{ $labels.alarm }}.md"

      # Only all servers together know that a region is away.
      - alert: MeridianRegionAway
        expr: |
          max by (region) (max_over_time(meridian_central_link_sessions[1d]))
            unless max by (region) (meridian_central_link_sessions)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "region {{ $labels.region }} is not connected to any centre server"
          runbook: ops/runbooks/region_away.md
      - alert: MeridianFeedLag
        expr: max by (region) (min_over_time(meridian_central_region_feed_lag_rows[5m]) and on (instance, region) meridian_central_link_sessions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "region {{ $labels.region }} is {{ $value }} rows behind the centre's changes"
          runbook: ops/runbooks/feed_lag.md
      - alert: MeridianIngestStopped
        expr: |
          sum(rate(meridian_central_ingest_entries_total[10m])) == 0
            and on () (max(min_over_time(meridian_central_region_backlog_entries[10m]) and on (region) meridian_central_link_sessions) > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "regions have a backlog, but the centre is ingesting nothing"
          runbook: ops/runbooks/ingest_stopped.md
      # A region that is away signs on, and its heads come when it is back.
      - alert: MeridianSignedHeadOld
        expr: |
          time() - max by (region, node) (meridian_central_region_signed_time_seconds) > 300
            and on (region) max by (region) (meridian_central_link_sessions)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the newest signed checkpoint of {{ $labels.node }} in region {{ $labels.region }} is {{ $value | humanizeDuration }} old"
          runbook: ops/runbooks/signed_head_old.md

      # Patroni's etcd, scraped as the job meridian-etcd. Without compaction, the last three quarters last about 35 days.
      - alert: MeridianEtcdFilling
        expr: etcd_mvcc_db_total_size_in_bytes{job="meridian-etcd"} / etcd_server_quota_backend_bytes > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "etcd on {{ $labels.instance }} has used {{ $value | humanizePercentage }} of its quota"
          runbook: ops/runbooks/etcd_full.md
      # etcd has no metric for its NOSPACE alarm, which outlasts a defragmentation. The refused writes show it.
      - alert: MeridianEtcdFull
        expr: |
          max by (instance) (etcd_mvcc_db_total_size_in_bytes{job="meridian-etcd"} / etcd_server_quota_backend_bytes) > 0.95
            or sum by (instance) (rate(grpc_server_handled_total{job="meridian-etcd", grpc_code="ResourceExhausted"}[5m])) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "etcd on {{ $labels.instance }} refuses writes, or is about to: Patroni then elects no primary"
          runbook: ops/runbooks/etcd_full.md
