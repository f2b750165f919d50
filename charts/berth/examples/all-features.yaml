# Values for queues, fair share, gangs, backfill, plans, preemption for devices and monitoring.
config:
  profiles:
    - schedulerName: berth
      plugins:
        multiPoint:
          enabled: [{name: QueueCapacity}, {name: FairShare}, {name: KaiPodGroups}, {name: Backfill}, {name: OPSche}]
          disabled: [{name: PrioritySort}] # FairShare orders the pods
      pluginConfig:
        - name: QueueCapacity
          args: {writeQueueStatus: true}
        - name: OPSche
          args: {mode: periodic, minPendingTime: 1m, maxMoves: 2, protectServices: true, shareNodes: true} # as examples/config/opsche.yaml
featureGates: {DRAPreemption: true}
log: {format: json}
queues: {policy: true, requireScheduler: {namespaces: [research]}}
monitoring: {serviceMonitor: true, rules: true, dashboard: true}
