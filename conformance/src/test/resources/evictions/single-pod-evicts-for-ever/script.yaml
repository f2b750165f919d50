- {at: 0s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: small-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: host, count: 1}}]}}}}, {apiVersion: apps/v1, kind: ReplicaSet,
        metadata: {name: small}, spec: {replicas: 1, selector: {matchLabels: {job: small}}, template: {metadata: {labels: {
                job: small}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: small-c0}],
              containers: [{name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}}}]}
- {at: 200s, create: [{apiVersion: v1, kind: Pod, metadata: {name: train-0, labels: {job: train}}, spec: {priorityClassName: p50,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimName: slice}], containers: [{name: main,
              image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}]}
