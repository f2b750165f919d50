- {at: 0s, create: [{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: low}, spec: {minMember: 2, priorityClassName: p0,
          queue: a}}, {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: low-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: low-0, labels: {job: low, kai.scheduler/queue: a}, annotations: {pod-group-name: low}}, spec: {priorityClassName: p0,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: low-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}, {apiVersion: v1, kind: Pod, metadata: {
          name: low-1, labels: {job: low, kai.scheduler/queue: a}, annotations: {pod-group-name: low}}, spec: {priorityClassName: p0,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: low-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}]}
- {at: 1s, create: [{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: valued}, spec: {minMember: 2,
          priorityClassName: p30, queue: a}}, {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: valued-c0},
        spec: {spec: {devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod,
        metadata: {name: valued-0, labels: {job: valued, kai.scheduler/queue: a}, annotations: {pod-group-name: valued}}, spec: {
          priorityClassName: p30, terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: valued-c0}],
          containers: [{name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}, {apiVersion: v1, kind: Pod,
        metadata: {name: valued-1, labels: {job: valued, kai.scheduler/queue: a}, annotations: {pod-group-name: valued}}, spec: {
          priorityClassName: p30, terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: valued-c0}],
          containers: [{name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}]}
- {at: 200s, create: [{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: mid}, spec: {minMember: 2, priorityClassName: p10,
          queue: a}}, {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: mid-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: mid-0, labels: {job: mid, kai.scheduler/queue: a}, annotations: {pod-group-name: mid}}, spec: {priorityClassName: p10,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: mid-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}, {apiVersion: v1, kind: Pod, metadata: {
          name: mid-1, labels: {job: mid, kai.scheduler/queue: a}, annotations: {pod-group-name: mid}}, spec: {priorityClassName: p10,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: mid-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}]}
- {at: 210s, create: [{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: top}, spec: {minMember: 2, priorityClassName: p50,
          queue: a}}, {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: top-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: top-0, labels: {job: top, kai.scheduler/queue: a}, annotations: {pod-group-name: top}}, spec: {priorityClassName: p50,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: top-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}, {apiVersion: v1, kind: Pod, metadata: {
          name: top-1, labels: {job: top, kai.scheduler/queue: a}, annotations: {pod-group-name: top}}, spec: {priorityClassName: p50,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: top-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}]}
