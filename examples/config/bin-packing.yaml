# The default profile, packing by CPU and memory: berth simulate|run --config examples/config/bin-packing.yaml
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: default-scheduler
    pluginConfig:
      - name: NodeResourcesFit
        args:
          scoringStrategy:
            type: MostAllocated # prefer the fullest node that fits
            resources: [{name: cpu, weight: 1}, {name: memory, weight: 1}]
      - name: PodTopologySpread
        args:
          defaultingType: List # do not spread the replicas of a workload unless it asks for that
