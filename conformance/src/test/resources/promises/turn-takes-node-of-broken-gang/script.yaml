- {at: 1m, create: [{apiVersion: apps/v1, kind: Deployment, metadata: {name: fill, labels: {kai.scheduler/queue: a}}, spec: {
        replicas: 2, selector: {matchLabels: {app: fill}}, template: {metadata: {labels: {app: fill}}, spec: {containers: [
              {name: main, image: example.com/app, resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}], schedulerName: berth}}}}]}
- {at: 1h, drain: n2}
- {at: 1h4m, uncordon: n2}
