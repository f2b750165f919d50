# templates/monitoring.yaml replaces the upper-case words, and leaves out the second group if there is no webhook.
groups:
  - name: $RELEASE-scheduler
    rules:
      - alert: BerthNoLeader
        expr: absent(leader_election_master_status{$SCHEDULER} == 1)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No replica of $RELEASE-scheduler is the leader, so no pod is scheduled.
          description: Check that the pods run and are scraped, and read their logs.
      - alert: BerthApiServerLost
        expr: berth_apiserver_up{$SCHEDULER} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.pod }} cannot reach the API server."
          description: The pod's log and /readyz name the cause.
      - alert: BerthEvictionLoop
        expr: max(berth_eviction_braked_workloads{$SCHEDULER}) > 0
        labels: {severity: warning}
        annotations:
          summary: Reclaims or plans of $RELEASE-scheduler kept evicting a workload without a lasting gain, and were stopped.
          description: The event EvictionsStopped and /waiting name the workload.
      - alert: BerthManyEvictions
        expr: sum by (cause) (increase(berth_evictions_total{$SCHEDULER}[5m])) > $EVICTIONS
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: $RELEASE-scheduler has been evicting pods by {{ $labels.cause }} for half an hour.
          description: The log has a line for each eviction. FairShare and OPSche take maxEvictionsPerMinute and reportOnly.
  - name: $RELEASE-webhook
    rules:
      # The API server creates its series at the first failure, which increase() does not count.
      - alert: BerthWebhookFailingOpen
        expr: >-
          sum(increase(apiserver_admission_webhook_fail_open_count{name="$HOOK_NAME"}[10m])) > 0
          or sum(apiserver_admission_webhook_fail_open_count{name="$HOOK_NAME"}
          unless apiserver_admission_webhook_fail_open_count{name="$HOOK_NAME"} offset 10m) > 0
          or sum(increase(berth_webhook_reviews_total{$WEBHOOK, result="allowed", reason="Error"}[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Resizes were admitted without a check by $RELEASE-webhook, so queues may exceed their limits.
          description: Check the webhook's pods, its log and its certificate.
      - alert: BerthWebhookDown
        expr: absent(berth_webhook_watch_up{$WEBHOOK, kind="pods"} == 1)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: No replica of $RELEASE-webhook has a current view of the cluster.
          description: Check that the pods run and are scraped, and read their logs.
      - alert: BerthCertificateExpiring
        expr: min(berth_webhook_certificate_expiry_timestamp_seconds{$WEBHOOK}) - time() < 7 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The certificate of $RELEASE-webhook expires within a week.
          description: Run helm upgrade to renew a generated certificate, or check cert-manager.
