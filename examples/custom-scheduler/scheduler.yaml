apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- schedulerName: my-scheduler
  plugins:
    multiPoint:
      enabled: [{name: GpuReserve, weight: 5}]
  pluginConfig:
  - name: Approval
    args: {url: "http://127.0.0.1:8080", retryAfter: 30s}
