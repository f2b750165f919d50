# What a profile gets with a plugin, unless the values say otherwise: further plugins, arguments that are true, and feature gates.
# Arguments and gates are listed only if rights.yaml names them. A plugin stands before those that it brings.
- name: GpuCluster
  brings: [QueueCapacity, FairShare, KaiPodGroups, Backfill, StaleGangEviction, GpuPacking]
  arguments: [QueueCapacity.writeQueueStatus]
  gates: &gates [PreemptionWaitsForTerminatingPods]
- {name: QueueCapacity, brings: [KaiPodGroups], arguments: [QueueCapacity.preemptAtLimit], gates: *gates}
- {name: KaiPodGroups, brings: [StaleGangEviction], gates: *gates}
- {name: VolcanoPodGroups, brings: [StaleGangEviction], gates: *gates}
- {name: SchedulerPluginsPodGroups, brings: [StaleGangEviction], gates: *gates}
- {name: Backfill, gates: *gates}
- {name: OPSche, gates: *gates}
