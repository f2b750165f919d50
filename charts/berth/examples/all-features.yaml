# Values for queues, fair share, gangs, backfill, packing, plans and monitoring.
gpuCluster: true
config:
  profiles:
    - schedulerName: berth
      plugins:
        multiPoint:
          enabled: [{name: OPSche}]
log: {format: json}
queues: {requireScheduler: {namespaces: [research]}}
monitoring: {serviceMonitor: true, rules: true, dashboard: true}
