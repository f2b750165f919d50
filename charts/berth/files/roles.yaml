# Cluster roles for people and tools. The chart binds none of them.
- name: dump # berth dump, berth record, and --kubeconfig of simulate and plan
  rules:
    - apiGroups: [""]
      resources: [pods, nodes, namespaces, services, replicationcontrollers, limitranges, resourcequotas, persistentvolumeclaims,
        persistentvolumes]
      verbs: [list, watch]
    - {apiGroups: [apps], resources: [deployments, replicasets, statefulsets, daemonsets], verbs: [list, watch]}
    - {apiGroups: [batch], resources: [jobs, cronjobs], verbs: [list, watch]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list, watch]}
    - {apiGroups: [scheduling.k8s.io], resources: [priorityclasses, podgroups, compositepodgroups], verbs: [list, watch]}
    - {apiGroups: [node.k8s.io], resources: [runtimeclasses], verbs: [list, watch]}
    - apiGroups: [storage.k8s.io]
      resources: [storageclasses, csidrivers, csinodes, csistoragecapacities, volumeattachments]
      verbs: [list, watch]
    - apiGroups: [resource.k8s.io]
      resources: [resourceclaims, resourceclaimtemplates, resourceslices, deviceclasses, devicetaintrules]
      verbs: [list, watch]
    - {apiGroups: [scheduling.run.ai], resources: [queues, podgroups], verbs: [list, watch]}
    - {apiGroups: [kai.scheduler], resources: [configs, topologies], verbs: [list, watch]}
    - {apiGroups: [scheduling.volcano.sh, scheduling.x-k8s.io], resources: [podgroups], verbs: [list, watch]}
    # The custom workloads that a simulation expands.
    - {apiGroups: [ray.io], resources: [rayclusters, rayjobs, rayservices], verbs: [list, watch]}
    - {apiGroups: [kubeflow.org], resources: [pytorchjobs, mpijobs], verbs: [list, watch]}
    - {apiGroups: [trainer.kubeflow.org], resources: [trainjobs, trainingruntimes, clustertrainingruntimes], verbs: [list, watch]}
    - {apiGroups: [jobset.x-k8s.io], resources: [jobsets], verbs: [list, watch]}
    - {apiGroups: [leaderworkerset.x-k8s.io], resources: [leaderworkersets], verbs: [list, watch]}
    - {apiGroups: [batch.volcano.sh], resources: [jobs], verbs: [list, watch]}
    - {apiGroups: [sparkoperator.k8s.io], resources: [sparkapplications], verbs: [list, watch]}
    - {apiGroups: [argoproj.io], resources: [rollouts], verbs: [list, watch]}
    - {apiGroups: [serving.knative.dev], resources: [services], verbs: [list, watch]}
- name: tenant # only for a RoleBinding in the tenant's namespace
  rules:
    - {apiGroups: [scheduling.run.ai], resources: [podgroups], verbs: [get, list, watch, create, update, patch, delete]}
- name: queue-viewer # for a ClusterRoleBinding, also of tenants, since Queues have no namespace
  rules:
    - {apiGroups: [scheduling.run.ai], resources: [queues], verbs: [get, list, watch]}
- name: queue-admin
  rules:
    - {apiGroups: [scheduling.run.ai], resources: [queues], verbs: [get, list, watch, create, update, patch, delete]}
    - {apiGroups: [kai.scheduler], resources: [topologies], verbs: [get, list, watch, create, update, patch, delete]}
- name: metrics-reader
  rules:
    - {nonResourceURLs: [/metrics], verbs: [get]}
- name: waiting-reader
  rules:
    - {nonResourceURLs: [/waiting, /waiting/*], verbs: [get]}
