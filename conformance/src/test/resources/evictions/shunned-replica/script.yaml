- {at: 5m, create: {apiVersion: v1, kind: Pod, metadata: {name: quiet, namespace: default, labels: {kai.scheduler/queue: team}},
      spec: {schedulerName: berth, priorityClassName: urgent, affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
              {topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: noisy}}}]}}, containers: [{name: main,
            image: quiet, resources: {limits: {nvidia.com/gpu: 1}}}]}}}
