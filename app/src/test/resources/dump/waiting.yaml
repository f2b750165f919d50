# Waiting pods whose messages quote the text of other programs.
apiVersion: v1
kind: Node
metadata: {name: n0}
status: {allocatable: {cpu: "8", memory: 64Gi, pods: "110", nvidia.com/gpu: "2"}}
---
apiVersion: v1
kind: Node
metadata: {name: n1}
status: {allocatable: {cpu: "8", memory: 64Gi, pods: "110", nvidia.com/gpu: "2"}}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: lab}
spec: {resources: {gpu: {quota: 4, limit: -1}, cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}}}
---
apiVersion: v1
kind: Pod
metadata: {name: old-0, namespace: default, creationTimestamp: "2026-03-02T09:00:00Z", labels: {kai.scheduler/queue: lab}}
spec: {schedulerName: berth, nodeName: n0, restartPolicy: Never, activeDeadlineSeconds: 3600,
  containers: [{name: c, image: app, resources: {limits: {nvidia.com/gpu: 1}}}]}
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata: {name: old-1, namespace: default, creationTimestamp: "2026-03-02T09:00:00Z", labels: {kai.scheduler/queue: lab}}
spec: {schedulerName: berth, nodeName: n1, restartPolicy: Never, activeDeadlineSeconds: 3600,
  containers: [{name: c, image: app, resources: {limits: {nvidia.com/gpu: 1}}}]}
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata: {name: large, namespace: default, creationTimestamp: "2026-03-02T09:00:00Z", labels: {kai.scheduler/queue: lab}}
spec: {schedulerName: berth, containers: [{name: c, image: app, resources: {limits: {nvidia.com/gpu: 2}}}]}
status:
  phase: Pending
  conditions:
    - type: PodScheduled
      status: "False"
      reason: Unschedulable
      message: "0/2 nodes are available: 2 token hush expired; room is held for this job on node n1; it can start later"
---
apiVersion: v1
kind: Pod
metadata: {name: wide, namespace: default, creationTimestamp: "2026-03-02T09:00:00Z", labels: {kai.scheduler/queue: lab}}
spec: {schedulerName: berth, containers: [{name: c, image: app, resources: {limits: {cpu: 9}}}]}
status:
  phase: Pending
  conditions:
    - type: PodScheduled
      status: "False"
      reason: Unschedulable
      message: "0/2 nodes are available: 2 Insufficient cpu."
---
apiVersion: v1
kind: Pod
metadata: {name: refused, namespace: default, creationTimestamp: "2026-03-02T09:00:00Z", labels: {kai.scheduler/queue: lab}}
spec: {schedulerName: berth, containers: [{name: c, image: app, resources: {limits: {cpu: 1}}}]}
status:
  phase: Pending
  conditions:
    - type: PodScheduled
      status: "False"
      reason: SchedulerError
      message: "binding rejected: admission webhook denied the password hush"
---
apiVersion: v1
kind: Pod
metadata: {name: lost, namespace: default, creationTimestamp: "2026-03-02T09:00:00Z", labels: {kai.scheduler/queue: none}}
spec: {schedulerName: berth, containers: [{name: c, image: app, resources: {limits: {cpu: 1}}}]}
status:
  phase: Pending
  conditions:
    - type: PodScheduled
      status: "False"
      reason: Unschedulable
      message: "an operator has no login with hush"
