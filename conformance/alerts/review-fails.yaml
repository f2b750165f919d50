# Recorded by the tests *AlertsTest in app, with -Dberth.record=true. Do not edit.
rule_files: [../rules.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'berth_webhook_certificate_expiry_timestamp_seconds{namespace="berth-system",job="berth-webhook",instance="a"}', values: 2592000+0x16}
      - {series: 'berth_webhook_reviews_total{namespace="berth-system",job="berth-webhook",instance="a",reason="Error",result="allowed"}', values: 0+0x4 1+0x11}
      - {series: 'berth_webhook_watch_up{namespace="berth-system",job="berth-webhook",instance="a",kind="pods"}', values: 1+0x16}
      - {series: 'up{namespace="berth-system",job="berth-webhook",instance="a"}', values: 1+0x16}
    promql_expr_test:
      - eval_time: 4m
        expr: &firing count by (alertname, queue_name, resource, cause) (ALERTS{alertstate="firing", alertname!="BerthNoLeader"})
        exp_samples: []
      - eval_time: 5m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="BerthWebhookFailingOpen"}', value: 1}
      - eval_time: 16m
        expr: *firing
        exp_samples: []
