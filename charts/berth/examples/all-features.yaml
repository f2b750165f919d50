# Values for queues, fair share, gangs, backfill, packing, plans and monitoring.
gpuCluster: true
config:
  profiles:
    - schedulerName: berth
      plugins:
        multiPoint:
          enabled: [{name: OPSche}]
      pluginConfig:
        - name: OPSche
          args: {mode: periodic, minPendingTime: 1m, maxMoves: 2, protectServices: true, shareNodes: true} # as examples/config/opsche.yaml
log: {format: json}
queues: {policy: true, requireScheduler: {namespaces: [research]}}
monitoring: {serviceMonitor: true, rules: true, dashboard: true}
