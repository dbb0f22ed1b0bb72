rule_files: [central.yml]
evaluation_interval: 15s
tests:
  - name: an alarm of a server is an alert with the page of that alarm
    interval: 15s
    input_series:
      - series: 'meridian_central_alarm{instance="c1",alarm="database_unreachable",severity="critical"}'
        values: '1x20'
      - series: 'meridian_central_alarm{instance="c1",alarm="entries_suspended",severity="warning"}'
        values: '1x40'
    alert_rule_test:
      - eval_time: 60s
        alertname: MeridianCentralAlarmCritical
        exp_alerts:
          - exp_labels: {severity: critical, instance: c1, alarm: database_unreachable}
            exp_annotations: {summary: "centre server c1: database_unreachable", runbook: ops/runbooks/database_unreachable.md}
      - eval_time: 6m
        alertname: MeridianCentralAlarmWarning
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1, alarm: entries_suspended}
            exp_annotations: {summary: "centre server c1: entries_suspended", runbook: ops/runbooks/entries_suspended.md}
  - name: a held feed is critical
    interval: 15s
    input_series:
      - series: 'meridian_central_alarm{instance="c1",alarm="feed_held",severity="critical"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 60s
        alertname: MeridianCentralAlarmCritical
        exp_alerts:
          - exp_labels: {severity: critical, instance: c1, alarm: feed_held}
            exp_annotations: {summary: "centre server c1: feed_held", runbook: ops/runbooks/feed_held.md}
  - name: a region that moved to another server is not away, one that went is
    interval: 1m
    input_series:
      - series: 'meridian_central_link_sessions{instance="c1",region="north"}'
        values: '1x5 _x40'
      - series: 'meridian_central_link_sessions{instance="c2",region="north"}'
        values: '_x5 1x40'
      - series: 'meridian_central_link_sessions{instance="c1",region="south"}'
        values: '1x5 stale _x40'
    alert_rule_test:
      - eval_time: 12m
        alertname: MeridianRegionAway
        exp_alerts: []
      - eval_time: 25m
        alertname: MeridianRegionAway
        exp_alerts:
          - exp_labels: {severity: warning, region: south}
            exp_annotations: {summary: "region south is not connected to any centre server", runbook: ops/runbooks/region_away.md}
  - name: no entry is taken in although a connected region has some
    interval: 1m
    input_series:
      - series: 'meridian_central_ingest_entries_total{instance="c1"}'
        values: '100x30'
      - series: 'meridian_central_region_backlog_entries{instance="c1",region="north"}'
        values: '7x30'
      - series: 'meridian_central_link_sessions{instance="c1",region="north"}'
        values: '1x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: MeridianIngestStopped
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "regions have a backlog, but the centre is ingesting nothing", runbook: ops/runbooks/ingest_stopped.md}
  - name: a quiet centre is no alert
    interval: 1m
    input_series:
      - series: 'meridian_central_ingest_entries_total{instance="c1"}'
        values: '100x30'
      - series: 'meridian_central_region_backlog_entries{instance="c1",region="north"}'
        values: '0 7 0 7 0 7 0x30'
      - series: 'meridian_central_link_sessions{instance="c1",region="north"}'
        values: '1x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: MeridianIngestStopped
        exp_alerts: []
  - name: a region that is never up to date lags, one that catches up does not
    interval: 1m
    input_series:
      - series: 'meridian_central_region_feed_lag_rows{instance="c1",region="north"}'
        values: '5+1x30'
      - series: 'meridian_central_region_feed_lag_rows{instance="c1",region="south"}'
        values: '5 0 5 0 5 0 5 0 5 0 5 0 5 0 5 0 5 0 5 0 5 0'
      - series: 'meridian_central_link_sessions{instance="c1",region="north"}'
        values: '1x30'
      - series: 'meridian_central_link_sessions{instance="c1",region="south"}'
        values: '1x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: MeridianFeedLag
        exp_alerts:
          - exp_labels: {severity: warning, region: north}
            exp_annotations: {summary: "region north is 20 rows behind the centre's changes", runbook: ops/runbooks/feed_lag.md}
  - name: a node of a connected region that signs nothing more, not one of a region that is away
    interval: 1m
    input_series:
      - series: 'meridian_central_region_signed_time_seconds{instance="c1",region="north",node="north-1"}'
        values: '0+60x60'
      - series: 'meridian_central_region_signed_time_seconds{instance="c1",region="north",node="north-2"}'
        values: '0+60x10 600x50'
      - series: 'meridian_central_region_signed_time_seconds{instance="c2",region="north",node="north-2"}'
        values: '0x60'
      - series: 'meridian_central_region_signed_time_seconds{instance="c1",region="south",node="south-1"}'
        values: '0+60x10 600x50'
      - series: 'meridian_central_link_sessions{instance="c1",region="north"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 14m
        alertname: MeridianSignedHeadOld
        exp_alerts: []
      - eval_time: 25m
        alertname: MeridianSignedHeadOld
        exp_alerts:
          - exp_labels: {severity: warning, region: north, node: north-2}
            exp_annotations: {summary: "the newest signed checkpoint of north-2 in region north is 15m 0s old", runbook: ops/runbooks/signed_head_old.md}
  - name: etcd fills up, is full, or was emptied and still refuses writes
    interval: 1m
    input_series:
      - series: 'etcd_mvcc_db_total_size_in_bytes{job="meridian-etcd",instance="small"}'
        values: '20x30'
      - series: 'etcd_server_quota_backend_bytes{job="meridian-etcd",instance="small"}'
        values: '2000x30'
      - series: 'etcd_mvcc_db_total_size_in_bytes{job="meridian-etcd",instance="growing"}'
        values: '600x30'
      - series: 'etcd_server_quota_backend_bytes{job="meridian-etcd",instance="growing"}'
        values: '2000x30'
      - series: 'etcd_mvcc_db_total_size_in_bytes{job="meridian-etcd",instance="full"}'
        values: '1990x30'
      - series: 'etcd_server_quota_backend_bytes{job="meridian-etcd",instance="full"}'
        values: '2000x30'
      - series: 'etcd_mvcc_db_total_size_in_bytes{job="meridian-etcd",instance="armed"}'
        values: '20x30'
      - series: 'etcd_server_quota_backend_bytes{job="meridian-etcd",instance="armed"}'
        values: '2000x30'
      - series: 'etcd_mvcc_db_total_size_in_bytes{job="kubernetes",instance="other"}'
        values: '1990x30'
      - series: 'etcd_server_quota_backend_bytes{job="kubernetes",instance="other"}'
        values: '2000x30'
      - series: 'grpc_server_handled_total{job="meridian-etcd",instance="armed",grpc_code="ResourceExhausted",grpc_method="Txn"}'
        values: '0+30x30'
      - series: 'grpc_server_handled_total{job="meridian-etcd",instance="small",grpc_code="ResourceExhausted",grpc_method="Txn"}'
        values: '7x30'
      - series: 'grpc_server_handled_total{job="meridian-etcd",instance="small",grpc_code="OK",grpc_method="Txn"}'
        values: '0+30x30'
    alert_rule_test:
      - eval_time: 15m
        alertname: MeridianEtcdFilling
        exp_alerts:
          - exp_labels: {severity: warning, job: meridian-etcd, instance: growing}
            exp_annotations: {summary: "etcd on growing has used 30% of its quota", runbook: ops/runbooks/etcd_full.md}
          - exp_labels: {severity: warning, job: meridian-etcd, instance: full}
            exp_annotations: {summary: "etcd on full has used 99.5% of its quota", runbook: ops/runbooks/etcd_full.md}
      - eval_time: 15m
        alertname: MeridianEtcdFull
        exp_alerts:
          - exp_labels: {severity: critical, instance: full}
            exp_annotations:
              summary: "etcd on full refuses writes, or is about to: Patroni then elects no primary"
              runbook: ops/runbooks/etcd_full.md
          - exp_labels: {severity: critical, instance: armed}
            exp_annotations:
              summary: "etcd on armed refuses writes, or is about to: Patroni then elects no primary"
              runbook: ops/runbooks/etcd_full.md
