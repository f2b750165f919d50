# Recorded by the tests *AlertsTest in app, with -Dberth.record=true. Do not edit.
rule_files: [../rules.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'berth_webhook_certificate_expiry_timestamp_seconds{namespace="berth-system",job="berth-webhook",instance="a"}', values: 606000+0x39}
      - {series: 'berth_webhook_reviews_total{namespace="berth-system",job="berth-webhook",instance="a",reason="Error",result="allowed"}', values: 0+0x39}
      - {series: 'berth_webhook_watch_up{namespace="berth-system",job="berth-webhook",instance="a",kind="pods"}', values: 1+0x39}
      - {series: 'up{namespace="berth-system",job="berth-webhook",instance="a"}', values: 1+0x39}
    promql_expr_test:
      - eval_time: 19m
        expr: &firing count by (alertname, queue_name, resource, cause) (ALERTS{alertstate="firing", alertname!="BerthNoLeader"})
        exp_samples: []
      - eval_time: 39m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="BerthCertificateExpiring"}', value: 1}
