# big fits if db-1 moves to n1, but db-0 is not ready.
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '4', pods: '110'}}}
- {apiVersion: v1, kind: Node, metadata: {name: n2}, status: {allocatable: {cpu: '4', pods: '110'}}}
- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: db}
  spec:
    replicas: 2
    podManagementPolicy: OrderedReady
    selector: {matchLabels: {app: db}}
    template:
      metadata: {labels: {app: db}}
      spec: {containers: [{name: main, image: db, resources: {requests: {cpu: '2'}}}]}
- apiVersion: v1
  kind: Pod
  metadata:
    name: db-0
    labels: {app: db}
    annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: 'false'}
    ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, uid: db, controller: true}]
  spec: {nodeName: n1, containers: [{name: main, image: db, resources: {requests: {cpu: '2'}}}]}
  status: {phase: Running, conditions: [{type: Ready, status: 'False'}]}
- apiVersion: v1
  kind: Pod
  metadata:
    name: db-1
    labels: {app: db}
    ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, uid: db, controller: true}]
  spec: {nodeName: n2, containers: [{name: main, image: db, resources: {requests: {cpu: '2'}}}]}
- apiVersion: v1
  kind: Pod
  metadata: {name: big}
  spec: {containers: [{name: main, image: big, resources: {requests: {cpu: '4'}}}]}
