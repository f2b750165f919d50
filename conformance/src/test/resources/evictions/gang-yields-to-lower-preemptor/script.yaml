- {at: 0s, create: [{apiVersion: v1, kind: Pod, metadata: {name: low-0, labels: {job: low}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30,
          containers: [{name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}, limits: {example.com/gpu: '1'}}}]}}]}
- {at: 1s, create: [{apiVersion: v1, kind: Pod, metadata: {name: lower-0, labels: {job: lower}}, spec: {priorityClassName: p0,
          terminationGracePeriodSeconds: 30, containers: [{name: main, image: 'example.com/work:1', resources: {requests: {
                  cpu: '1'}, limits: {example.com/gpu: '1'}}}]}}]}
- {at: 200s, create: [{apiVersion: v1, kind: Pod, metadata: {name: mid-0, labels: {job: mid}}, spec: {priorityClassName: p10,
          terminationGracePeriodSeconds: 30, containers: [{name: main, image: 'example.com/work:1', resources: {requests: {
                  cpu: '1'}, limits: {example.com/gpu: '1'}}}]}}]}
- {at: 210s, create: [{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: top}, spec: {schedulingPolicy: {
            gang: {minCount: 2}}, disruptionMode: {all: {}}, priorityClassName: p50}}, {apiVersion: v1, kind: Pod, metadata: {
          name: top-0, labels: {job: top}}, spec: {priorityClassName: p50, terminationGracePeriodSeconds: 30, containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}, limits: {example.com/gpu: '1'}}}], schedulingGroup: {
            podGroupName: top}}}, {apiVersion: v1, kind: Pod, metadata: {name: top-1, labels: {job: top}}, spec: {priorityClassName: p50,
          terminationGracePeriodSeconds: 30, containers: [{name: main, image: 'example.com/work:1', resources: {requests: {
                  cpu: '1'}, limits: {example.com/gpu: '1'}}}], schedulingGroup: {podGroupName: top}}}]}
