- {at: 0s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: first-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: first-0, labels: {job: first}, annotations: {berth.io/simulated-run-time: 100s}}, spec: {priorityClassName: p50,
          terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: first-c0}], containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '5'}}}], restartPolicy: Never}}]}
- {at: 1s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: bystander-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: bystander-0, labels: {job: bystander}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [
            {name: c0, resourceClaimTemplateName: bystander-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                requests: {cpu: '1'}}}]}}]}
- {at: 10s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: next-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1}}]}}}}, {apiVersion: v1, kind: Pod, metadata: {
          name: next-0, labels: {job: next}}, spec: {priorityClassName: p50, terminationGracePeriodSeconds: 30, resourceClaims: [
            {name: c0, resourceClaimTemplateName: next-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                requests: {cpu: '5'}}}]}}]}
