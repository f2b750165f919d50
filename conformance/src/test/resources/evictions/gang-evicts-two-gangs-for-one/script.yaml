- {at: 0s, create: [{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: one}, spec: {minMember: 2,
          priorityClassName: p0}}, {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: one-c0}, spec: {
          spec: {devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod,
        metadata: {name: one-0, labels: {job: one}, annotations: {scheduling.k8s.io/group-name: one}}, spec: {priorityClassName: p0,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: one-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}], nodeSelector: {kubernetes.io/hostname: n0}}},
      {apiVersion: v1, kind: Pod, metadata: {name: one-1, labels: {job: one}, annotations: {scheduling.k8s.io/group-name: one}},
        spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: one-c0}],
          containers: [{name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}], nodeSelector: {kubernetes.io/hostname: n2}}}]}
- {at: 1s, create: [{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: two}, spec: {minMember: 2,
          priorityClassName: p0}}, {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: two-c0}, spec: {
          spec: {devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod,
        metadata: {name: two-0, labels: {job: two}, annotations: {scheduling.k8s.io/group-name: two}}, spec: {priorityClassName: p0,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: two-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}], nodeSelector: {kubernetes.io/hostname: n1}}},
      {apiVersion: v1, kind: Pod, metadata: {name: two-1, labels: {job: two}, annotations: {scheduling.k8s.io/group-name: two}},
        spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: two-c0}],
          containers: [{name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}], nodeSelector: {kubernetes.io/hostname: n3}}}]}
- {at: 200s, create: [{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: train}, spec: {minMember: 2,
          priorityClassName: p50}}, {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: train-c0},
        spec: {spec: {devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod,
        metadata: {name: train-0, labels: {job: train}, annotations: {scheduling.k8s.io/group-name: train}}, spec: {priorityClassName: p50,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: train-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}, {apiVersion: v1, kind: Pod, metadata: {
          name: train-1, labels: {job: train}, annotations: {scheduling.k8s.io/group-name: train}}, spec: {priorityClassName: p50,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: train-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}]}
