# A scheduler that moves pods to make room for pending ones: berth simulate|run --config examples/config/opsche.yaml
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: default-scheduler
    plugins:
      multiPoint:
        enabled:
          - name: OPSche
    pluginConfig:
      - name: OPSche
        args:
          mode: periodic # searches in the background, also in a cluster that is never quiet
          minPendingTime: 1m # a pod first waits, since rollouts and autoscalers often make room by themselves
          maxMoves: 2 # a plan evicts at most two pods
          protectServices: true # a replicated service keeps a ready pod, and a moved replica rests for an hour
          shareNodes: true # other pods use the room that a plan has not reserved
