# Tests of the chart's alerts for promtool. The cluster is healthy for ten minutes, and then everything fails.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'leader_election_master_status{namespace="berth-system", job="berth-scheduler", pod="a"}', values: 1+0x10 0+0x50}
      - {series: 'leader_election_master_status{namespace="berth-system", job="berth-scheduler", pod="b"}', values: 0+0x60}
      - {series: 'berth_apiserver_up{namespace="berth-system", job="berth-scheduler", pod="a"}', values: 1+0x10 0+0x50}
      - {series: 'berth_eviction_braked_workloads{namespace="berth-system", job="berth-scheduler"}', values: 0+0x10 1+0x50}
      - {series: 'berth_evictions_total{namespace="berth-system", job="berth-scheduler", cause="reclaim"}', values: 0+1x10 20+10x50}
      - {series: 'berth_webhook_watch_up{namespace="berth-system", job="berth-webhook", kind="pods"}', values: 1+0x10 0+0x50}
      - series: berth_webhook_certificate_expiry_timestamp_seconds{namespace="berth-system", job="berth-webhook"}
        values: 606000+0x60
      # One failure, at which the series appears.
      - {series: 'apiserver_admission_webhook_fail_open_count{name="podresize.berth-webhook.berth-system.svc"}', values: _x11 1+0x50}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="BerthNoLeader"}', value: 1}
          - {labels: '{alertname="BerthApiServerLost"}', value: 1}
          - {labels: '{alertname="BerthEvictionLoop"}', value: 1}
          - {labels: '{alertname="BerthWebhookFailingOpen"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="BerthNoLeader"}', value: 1}
          - {labels: '{alertname="BerthApiServerLost"}', value: 1}
          - {labels: '{alertname="BerthEvictionLoop"}', value: 1}
          - {labels: '{alertname="BerthManyEvictions"}', value: 1}
          - {labels: '{alertname="BerthWebhookDown"}', value: 1}
          - {labels: '{alertname="BerthCertificateExpiring"}', value: 1}
