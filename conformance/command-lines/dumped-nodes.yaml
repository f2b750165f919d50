apiVersion: v1
kind: NodeList
items:
- {metadata: {name: n1, uid: n1}, status: {allocatable: {cpu: 8, memory: 32Gi, pods: 110}}}
- {metadata: {name: n2, uid: n2}, status: {allocatable: {cpu: 8, memory: 32Gi, pods: 110}}}
