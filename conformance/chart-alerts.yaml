# Tests of the chart's alerts for promtool. The cluster is healthy for ten minutes, and then everything fails.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'leader_election_master_status{namespace="berth-system", job="berth-scheduler", pod="a"}', values: 1+0x10 0+0x50}
      - {series: 'leader_election_master_status{namespace="berth-system", job="berth-scheduler", pod="b"}', values: 0+0x60}
      # Without the API server the scrapes fail, so the gauge is never seen at 0.
      - {series: 'berth_apiserver_up{namespace="berth-system", job="berth-scheduler", pod="c"}', values: 1+0x10 stale}
      - {series: 'up{namespace="berth-system", job="berth-scheduler", pod="c"}', values: 1+0x10 0+0x50}
      - {series: 'berth_stored_state_up{namespace="berth-system", job="berth-scheduler", pod="a"}', values: 1+0x10 0+0x50}
      - {series: 'berth_eviction_braked_workloads{namespace="berth-system", job="berth-scheduler"}', values: 0+0x10 1+0x50}
      - {series: 'berth_eviction_stopped_winners{namespace="berth-system", job="berth-scheduler"}', values: _x11 1+0x50}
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
          - {labels: '{alertname="BerthEvictionsInVain"}', value: 1}
          - {labels: '{alertname="BerthManyEvictions"}', value: 1}
          - {labels: '{alertname="BerthStateNotStored"}', value: 1}
          - {labels: '{alertname="BerthWebhookDown"}', value: 1}
          - {labels: '{alertname="BerthCertificateExpiring"}', value: 1}
  # A leader whose jobs and queues are in trouble. Only the queues "starved" and "cpus" lack their quota.
  - interval: 1m
    input_series:
      - {series: 'leader_election_master_status{namespace="berth-system", job="berth-scheduler", instance="a"}', values: 1x60}
      - {series: 'berth_oldest_waiting_job_age_seconds{namespace="berth-system", job="berth-scheduler", instance="a"}', values: 42000+60x60}
      - {series: 'berth_broken_gangs{namespace="berth-system", job="berth-scheduler", instance="a"}', values: 0x27 1x5 0x28}
      - {series: 'berth_evictions_total{namespace="berth-system", job="berth-scheduler", instance="a", cause="stale_gang"}', values: 0x32 8x28}
      - {series: 'berth_oldest_turn_age_seconds{namespace="berth-system", job="berth-scheduler", instance="a"}', values: 5400+60x60}
      - {series: 'berth_held_gpus{namespace="berth-system", job="berth-scheduler", instance="a", reason="turn"}', values: 16x60}
      - {series: 'berth_orphan_pods{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="gone"}', values: 3x60}
      - {series: 'queue_allocated_gpus{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="starved"}', values: 2x60}
      - {series: 'queue_deserved_gpus{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="starved"}', values: 8x60}
      - {series: 'queue_requested_gpus{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="starved"}', values: 4x60}
      - {series: 'queue_allocated_gpus{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="served"}', values: 2x60}
      - {series: 'queue_deserved_gpus{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="served"}', values: 8x60}
      - {series: 'queue_requested_gpus{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="served"}', values: 2x60}
      - {series: 'queue_allocated_gpus{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="borrowing"}', values: 8x60}
      - {series: 'queue_deserved_gpus{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="borrowing"}', values: 8x60}
      - {series: 'queue_requested_gpus{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="borrowing"}', values: 20x60}
      - {series: 'queue_allocated_cpu_cores{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="cpus"}', values: 2x60}
      - {series: 'queue_quota_cpu_cores{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="cpus"}', values: 8x60}
      - {series: 'queue_requested_cpu_cores{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="cpus"}', values: 4x60}
      - {series: 'queue_allocated_cpu_cores{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="borrowing"}', values: 2x60}
      - {series: 'queue_quota_cpu_cores{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="borrowing"}', values: 8x60}
      - {series: 'queue_requested_cpu_cores{namespace="berth-system", job="berth-scheduler", instance="a", queue_name="borrowing"}', values: 4x60}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing", alertname!="BerthWebhookDown"}', eval_time: 4m, exp_samples: []}
      - expr: count by (alertname, queue_name) (ALERTS{alertstate="firing", alertname!="BerthWebhookDown"})
        eval_time: 24m
        exp_samples:
          - {labels: '{alertname="BerthPodsWithoutQueue", queue_name="gone"}', value: 1}
      - expr: count by (alertname, queue_name) (ALERTS{alertstate="firing", alertname!="BerthWebhookDown"})
        eval_time: 32m
        exp_samples:
          - {labels: '{alertname="BerthPodsWithoutQueue", queue_name="gone"}', value: 1}
          - {labels: '{alertname="BerthBrokenGangs"}', value: 1}
          - {labels: '{alertname="BerthJobWaitsLong"}', value: 1}
          - {labels: '{alertname="BerthTurnLastsLong"}', value: 1}
          - {labels: '{alertname="BerthQueueBelowQuota", queue_name="starved"}', value: 1}
          - {labels: '{alertname="BerthQueueBelowQuota", queue_name="cpus"}', value: 1}
      # One gang, which is evicted after five minutes.
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~"Berth(BrokenGangs|GangEvicted)"})
        eval_time: 36m
        exp_samples:
          - {labels: '{alertname="BerthGangEvicted"}', value: 1}
  # Replica a schedules nothing from minute 30 on. An optional kind, single errors and a lost API server raise none of these alerts.
  - interval: 1m
    input_series:
      - series: berth_apiserver_up{namespace="berth-system", job="berth-scheduler", instance="a"}
        values: 1x60
      - series: berth_apiserver_up{namespace="berth-system", job="berth-scheduler", instance="b"}
        values: 0x60
      - series: berth_watch_up{namespace="berth-system", job="berth-scheduler", instance="b", resource="nodes.v1"}
        values: 0x60
      - series: berth_watch_up{namespace="berth-system", job="berth-scheduler", instance="a", resource="pods.v1"}
        values: 1x30 0x30
      - series: berth_watch_up{namespace="berth-system", job="berth-scheduler", instance="a", resource="jobsets.jobset.x-k8s.io/v1alpha2"}
        values: _x31 0x30
      - series: berth_watch_up{namespace="berth-system", job="berth-scheduler", instance="a", resource="devicetaintrules.resource.k8s.io/v1"}
        values: 0x60
      - series: scheduler_schedule_attempts_total{namespace="berth-system", job="berth-scheduler", result="scheduled"}
        values: 0+10x30 300x30
      - series: scheduler_schedule_attempts_total{namespace="berth-system", job="berth-scheduler", result="error"}
        values: 0+1x30 36+6x30
      - series: berth_abandoned_requests_total{namespace="berth-system", job="berth-scheduler", cause="reclaim"}
        values: 0x15 1x15 2+1x30
    promql_expr_test:
      - expr: &stalled count by (alertname, resource, cause) (ALERTS{alertstate="firing", alertname=~"Berth(Watch|Attempts|Requests).*"})
        eval_time: 30m
        exp_samples: []
      - expr: *stalled
        eval_time: 33m
        exp_samples:
          - {labels: '{alertname="BerthWatchLost", resource="pods.v1"}', value: 1}
      - expr: *stalled
        eval_time: 55m
        exp_samples:
          - {labels: '{alertname="BerthWatchLost", resource="pods.v1"}', value: 1}
          - {labels: '{alertname="BerthWatchFailing", resource="jobsets.jobset.x-k8s.io/v1alpha2"}', value: 1}
          - {labels: '{alertname="BerthAttemptsFailing"}', value: 1}
          - {labels: '{alertname="BerthRequestsAbandoned", cause="reclaim"}', value: 1}
