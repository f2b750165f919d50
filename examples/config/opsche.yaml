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
        args: # these are the defaults
          minPendingTime: 1m # a pod first waits, since rollouts and autoscalers often make room by themselves
          maxMoves: 2 # a plan evicts at most two pods; gangs may need more
