# For examples/manifests/queues, with --config examples/config/queues.yaml.
- at: 10s # refused: research would exceed its limit
  resize: pod/ml/train
  requests: {cpu: 5}
- at: 20s # within the quota, but deferred: ml-1 has only 1 CPU left
  resize: pod/ml/api
  requests: {cpu: 4}
- at: 40s # makes room on the node for api, and in the queue for sweep
  resize: pod/ml/train
  requests: {cpu: 2}
