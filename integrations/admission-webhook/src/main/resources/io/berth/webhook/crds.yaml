---
# Deleting these definitions deletes every Queue, PodGroup and Topology. Where KAI-Scheduler is installed, leave them out: it has its own.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: queues.scheduling.run.ai
spec:
  group: scheduling.run.ai
  scope: Cluster
  names: {kind: Queue, listKind: QueueList, plural: queues, singular: queue}
  versions:
  - name: v2
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: Parent, type: string, jsonPath: .spec.parentQueue}
    - {name: Priority, type: integer, jsonPath: .spec.priority}
    - {name: GPU-Quota, type: number, jsonPath: .spec.resources.gpu.quota}
    - {name: GPU-Limit, type: number, jsonPath: .spec.resources.gpu.limit}
    - {name: GPU-Share, type: string, jsonPath: .status.summary.gpuShare}
    - {name: GPU-Used, type: string, jsonPath: .status.summary.gpuUsed}
    - {name: mCPU-Quota, type: number, priority: 1, jsonPath: .spec.resources.cpu.quota}
    - {name: mCPU-Share, type: string, priority: 1, jsonPath: .status.summary.cpuShare}
    - {name: mCPU-Used, type: string, priority: 1, jsonPath: .status.summary.cpuUsed}
    - {name: MB-Quota, type: number, priority: 1, jsonPath: .spec.resources.memory.quota}
    - {name: MB-Share, type: string, priority: 1, jsonPath: .status.summary.memoryShare}
    - {name: MB-Used, type: string, priority: 1, jsonPath: .status.summary.memoryUsed}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              parentQueue: {type: string}
              displayName: {type: string}
              priority: {type: integer, format: int32}
              preemptMinRuntime: {type: string}
              reclaimMinRuntime: {type: string}
              consolidationMinRuntime: {type: string}
              resources:
                description: Bounds for cpu (millicores), memory (10^6 bytes) and gpu. -1 is unlimited; unset is 0.
                type: object
                additionalProperties:
                  type: object
                  properties:
                    quota: {type: number}
                    limit: {type: number}
                    overQuotaWeight: {type: number}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: podgroups.scheduling.run.ai
spec:
  group: scheduling.run.ai
  scope: Namespaced
  names: {kind: PodGroup, listKind: PodGroupList, plural: podgroups, singular: podgroup}
  versions:
  - name: v2alpha2
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: Queue, type: string, jsonPath: .spec.queue}
    - {name: Preemptibility, type: string, jsonPath: .spec.preemptibility}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              queue: {type: string}
              preemptibility: {type: string, enum: ["", preemptible, non-preemptible, semi-preemptible]}
              priorityClassName: {type: string}
              minMember: {type: integer, format: int32}
              minSubGroup: {type: integer, format: int32}
              subGroups: {type: array, items: {type: object, x-kubernetes-preserve-unknown-fields: true}}
              topologyConstraint: {type: object, x-kubernetes-preserve-unknown-fields: true}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: topologies.kai.scheduler
spec:
  group: kai.scheduler
  scope: Cluster
  names: {kind: Topology, listKind: TopologyList, plural: topologies, singular: topology}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        required: [spec]
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            required: [levels]
            properties:
              levels:
                description: The node labels of the levels, the widest first.
                type: array
                minItems: 1
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required: [nodeLabel]
                  properties:
                    nodeLabel: {type: string}
