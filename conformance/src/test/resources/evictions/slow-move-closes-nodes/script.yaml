- {at: 0s, create: [{apiVersion: apps/v1, kind: Deployment, metadata: {name: quick}, spec: {replicas: 1, selector: {matchLabels: {
              app: quick}}, template: {metadata: {labels: {app: quick}}, spec: {priorityClassName: train, containers: [{name: main,
                  image: 'example.com/app:1', resources: {requests: {cpu: '3'}}}]}}}}]}
- {at: 10m, create: [{apiVersion: apps/v1, kind: Deployment, metadata: {name: slow}, spec: {replicas: 1, selector: {matchLabels: {
              app: slow}}, template: {metadata: {labels: {app: slow}}, spec: {priorityClassName: train, containers: [{name: main,
                  image: 'example.com/app:1', resources: {requests: {cpu: '3'}}}], terminationGracePeriodSeconds: 3600}}}}]}
- {at: 20m, create: [{apiVersion: v1, kind: Pod, metadata: {name: big, labels: {app: big}}, spec: {priorityClassName: train,
          containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '7'}}}]}}]}
- {at: 25m, create: [{apiVersion: v1, kind: Pod, metadata: {name: me, labels: {app: me}}, spec: {priorityClassName: inference,
          containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}]}}]}
