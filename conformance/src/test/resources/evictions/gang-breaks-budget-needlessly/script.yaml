- {at: 0s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: kepta-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: kepta-0, labels: {job: kepta}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [
            {name: c0, resourceClaimTemplateName: kepta-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                requests: {cpu: '1'}}}], nodeSelector: {kubernetes.io/hostname: n0}}}]}
- {at: 0s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: keptb-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: keptb-0, labels: {job: keptb}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [
            {name: c0, resourceClaimTemplateName: keptb-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                requests: {cpu: '1'}}}], nodeSelector: {kubernetes.io/hostname: n0}}}]}
- {at: 1s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: cheap-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 2}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: cheap-0, labels: {job: cheap}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [
            {name: c0, resourceClaimTemplateName: cheap-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                requests: {cpu: '1'}}}], nodeSelector: {kubernetes.io/hostname: n0}}}]}
- {at: 2s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: guarded-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 2}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: guarded-0, labels: {job: guarded}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [
            {name: c0, resourceClaimTemplateName: guarded-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                requests: {cpu: '1'}}}]}}]}
- {at: 200s, create: [{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: train}, spec: {minMember: 2,
          priorityClassName: p50}}, {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: train-c0},
        spec: {spec: {devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod,
        metadata: {name: train-0, labels: {job: train}, annotations: {scheduling.k8s.io/group-name: train}}, spec: {priorityClassName: p50,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: train-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}, {apiVersion: v1, kind: Pod, metadata: {
          name: train-1, labels: {job: train}, annotations: {scheduling.k8s.io/group-name: train}}, spec: {priorityClassName: p50,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: train-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}]}
