# OPSche as in its paper: it plans at once, and moves any number of any pods. The judges of its search use this file.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: default-scheduler
    plugins: {multiPoint: {enabled: [{name: OPSche}]}}
    pluginConfig:
      - name: OPSche
        args: {mode: scheduling-failure, minPendingTime: 0s, maxMoves: 2147483647, protectServices: false, shareNodes: false}
