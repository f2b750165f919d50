- {at: 0s, create: [{apiVersion: v1, kind: Pod, metadata: {name: old-0, labels: {job: old}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30,
          resourceClaims: [{name: c0, resourceClaimName: model}], containers: [{name: main, image: 'example.com/work:1', resources: {
                requests: {cpu: '5'}}}]}}]}
- {at: 200s, create: [{apiVersion: v1, kind: Pod, metadata: {name: new-0, labels: {job: new}}, spec: {priorityClassName: p50,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimName: model}], containers: [{name: main,
              image: 'example.com/work:1', resources: {requests: {cpu: '5'}}}]}}]}
- {at: 210s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: rival-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: rival-0, labels: {job: rival}}, spec: {priorityClassName: p50, terminationGracePeriodSeconds: 30, resourceClaims: [
            {name: c0, resourceClaimTemplateName: rival-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                requests: {cpu: '1'}}}]}}]}
