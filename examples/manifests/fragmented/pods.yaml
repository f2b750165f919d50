apiVersion: v1
kind: Pod
metadata:
  name: db-0
  namespace: store
  labels: {app: db}
  ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, uid: db, controller: true}]
spec:
  nodeName: worker-1
  containers: [{name: main, image: db, resources: {requests: {cpu: "4", memory: 16Gi}}}]
status: {startTime: "2026-03-01T08:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: report-1
  namespace: store
  labels: {app: report}
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: report, uid: report, controller: true}]
spec:
  nodeName: worker-2
  containers: [{name: main, image: report, resources: {requests: {cpu: "3", memory: 8Gi}}}]
status: {startTime: "2026-03-09T08:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: web-1
  namespace: store
  labels: {app: web}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: web, controller: true}]
spec:
  nodeName: worker-2
  containers: [{name: main, image: web, resources: {requests: {cpu: "2", memory: 4Gi}}}]
status: {startTime: "2026-03-02T08:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: web-2
  namespace: store
  labels: {app: web}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: web, controller: true}]
spec:
  nodeName: worker-3
  containers: [{name: main, image: web, resources: {requests: {cpu: "2", memory: 4Gi}}}]
status: {startTime: "2026-03-02T08:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: cache-1
  namespace: store
  labels: {app: cache}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: cache, uid: cache, controller: true}]
spec:
  nodeName: worker-3
  containers: [{name: main, image: cache, resources: {requests: {cpu: "1", memory: 8Gi}}}]
status: {startTime: "2026-03-02T08:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: api-1
  namespace: store
  labels: {app: api}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: api, uid: api, controller: true}]
spec:
  nodeName: worker-4
  containers: [{name: main, image: api, resources: {requests: {cpu: "3", memory: 6Gi}}}]
status: {startTime: "2026-03-08T08:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: api-2
  namespace: store
  labels: {app: api}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: api, uid: api, controller: true}]
spec:
  nodeName: worker-5
  containers: [{name: main, image: api, resources: {requests: {cpu: "3", memory: 6Gi}}}]
status: {startTime: "2026-03-03T08:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: web-3
  namespace: store
  labels: {app: web}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: web, controller: true}]
spec:
  nodeName: worker-5
  containers: [{name: main, image: web, resources: {requests: {cpu: "2", memory: 4Gi}}}]
status: {startTime: "2026-03-03T08:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: search-1
  namespace: store
  labels: {app: search}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: search, uid: search, controller: true}]
spec:
  containers: [{name: main, image: search, resources: {requests: {cpu: "7", memory: 20Gi}}}]
