- {at: 0s, create: [{apiVersion: apps/v1, kind: Deployment, metadata: {name: me}, spec: {replicas: 1, selector: {matchLabels: {
              app: me}}, template: {metadata: {labels: {app: me}}, spec: {priorityClassName: train, containers: [{name: main,
                  image: 'example.com/app:1', resources: {requests: {cpu: '3'}}}]}}, strategy: {rollingUpdate: {maxSurge: 1,
              maxUnavailable: 0}}}}]}
- {at: 10m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: me}, spec: {replicas: 1, selector: {matchLabels: {
            app: me}}, template: {metadata: {labels: {app: me}}, spec: {priorityClassName: train, containers: [{name: main,
                image: 'example.com/app:1', resources: {requests: {cpu: '6'}}}]}}, strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}}
