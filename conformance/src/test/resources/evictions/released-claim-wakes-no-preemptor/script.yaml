- {at: 0s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: first-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: first-0, labels: {job: first}, annotations: {berth.io/simulated-run-time: 100s}}, spec: {priorityClassName: p50,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: first-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '4'}}}], restartPolicy: Never}}]}
- {at: 1s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: filler-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: filler-0, labels: {job: filler}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [
            {name: c0, resourceClaimTemplateName: filler-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                requests: {cpu: '4'}}}]}}]}
- {at: 10s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: urgent-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 2}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: urgent-0, labels: {job: urgent}}, spec: {priorityClassName: p50, terminationGracePeriodSeconds: 30, resourceClaims: [
            {name: c0, resourceClaimTemplateName: urgent-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                requests: {cpu: '8'}}}]}}]}
