# Only for simulations.
apiVersion: v1
kind: Node
metadata: {name: node-1}
status:
  allocatable: {cpu: 16, memory: 64Gi, pods: 110}
