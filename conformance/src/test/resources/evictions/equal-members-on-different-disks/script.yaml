- {at: 1s, create: [{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: train}, spec: {minMember: 3,
          priorityClassName: p0}}, {apiVersion: v1, kind: Pod, metadata: {name: train-0, labels: {job: train}, annotations: {
            scheduling.k8s.io/group-name: train}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, containers: [
            {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '5'}}}]}}, {apiVersion: v1, kind: Pod, metadata: {
          name: train-1, labels: {job: train}, annotations: {scheduling.k8s.io/group-name: train}}, spec: {priorityClassName: p0,
          terminationGracePeriodSeconds: 30, containers: [{name: main, image: 'example.com/work:1', resources: {requests: {
                  cpu: '5'}}}], volumes: [{name: d, ephemeral: {volumeClaimTemplate: {spec: {storageClassName: local, accessModes: [
                      ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}]}}, {apiVersion: v1, kind: Pod, metadata: {
          name: train-2, labels: {job: train}, annotations: {scheduling.k8s.io/group-name: train}}, spec: {priorityClassName: p0,
          terminationGracePeriodSeconds: 30, containers: [{name: main, image: 'example.com/work:1', resources: {requests: {
                  cpu: '5'}}}], volumes: [{name: d, ephemeral: {volumeClaimTemplate: {spec: {storageClassName: local, accessModes: [
                      ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}]}}]}
