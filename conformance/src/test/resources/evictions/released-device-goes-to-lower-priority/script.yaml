- {at: 0s, create: [{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: first}, spec: {minMember: 2,
          priorityClassName: p50}}, {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: first-c0},
        spec: {spec: {devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod,
        metadata: {name: first-0, labels: {job: first}, annotations: {berth.io/simulated-run-time: 100s, scheduling.k8s.io/group-name: first}},
        spec: {priorityClassName: p50, terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: first-c0}],
          containers: [{name: main, image: 'example.com/work:1', resources: {requests: {cpu: '5'}}}], restartPolicy: Never}},
      {apiVersion: v1, kind: Pod, metadata: {name: first-1, labels: {job: first}, annotations: {berth.io/simulated-run-time: 100s,
            scheduling.k8s.io/group-name: first}}, spec: {priorityClassName: p50, terminationGracePeriodSeconds: 30, resourceClaims: [
            {name: c0, resourceClaimTemplateName: first-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                requests: {cpu: '5'}}}], restartPolicy: Never}}]}
- {at: 10s, create: [{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: urgent}, spec: {minMember: 2,
          priorityClassName: p50}}, {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: urgent-c0},
        spec: {spec: {devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod,
        metadata: {name: urgent-0, labels: {job: urgent}, annotations: {scheduling.k8s.io/group-name: urgent}}, spec: {priorityClassName: p50,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: urgent-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '5'}}}]}}, {apiVersion: v1, kind: Pod, metadata: {
          name: urgent-1, labels: {job: urgent}, annotations: {scheduling.k8s.io/group-name: urgent}}, spec: {priorityClassName: p50,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: urgent-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '5'}}}]}}]}
- {at: 20s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: filler-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: filler-0, labels: {job: filler}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [
            {name: c0, resourceClaimTemplateName: filler-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                requests: {cpu: '1'}}}]}}]}
