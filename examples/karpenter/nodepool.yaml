# Karpenter's pool of GPU nodes, for examples/config/gpu-autoscaled.yaml.
apiVersion: karpenter.sh/v1
kind: NodePool
metadata:
  name: gpus
spec:
  limits:
    nvidia.com/gpu: 72 # no queue's limit should be higher
  disruption:
    consolidationPolicy: WhenEmpty
    consolidateAfter: 5m # longer than the longest grace period of a pod plus replicaHold
  template:
    metadata:
      labels:
        nvidia.com/gpu.present: "true" # tells Berth that a starting node will offer GPUs
    spec:
      nodeClassRef: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: gpus} # your cloud's class
      requirements:
        - {key: topology.kubernetes.io/zone, operator: In, values: [zone-a, zone-b, zone-c]}
