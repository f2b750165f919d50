- {at: 0s, create: [{apiVersion: apps/v1, kind: Deployment, metadata: {name: first, labels: {kai.scheduler/queue: a}}, spec: {replicas: 8,
          selector: {matchLabels: {app: first}}, template: {metadata: {labels: {app: first, kai.scheduler/queue: a}}, spec: {containers: [
                {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}], schedulerName: berth, priorityClassName: p50,
              resourceClaims: [{name: c0, resourceClaimTemplateName: g1}]}}}}]}
- {at: 10m, create: [{apiVersion: apps/v1, kind: Deployment, metadata: {name: second, labels: {kai.scheduler/queue: b}}, spec: {
          replicas: 8, selector: {matchLabels: {app: second}}, template: {metadata: {labels: {app: second, kai.scheduler/queue: b}},
            spec: {containers: [{name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}], schedulerName: berth,
              priorityClassName: p50, resourceClaims: [{name: c0, resourceClaimTemplateName: g1}]}}}}]}
