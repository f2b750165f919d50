- {at: 0s, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: long1, labels: {kai.scheduler/queue: a}}, spec: {parallelism: 1,
          completions: 1, backoffLimit: 1000, template: {metadata: {labels: {app: long1, kai.scheduler/queue: a}, annotations: {
                berth.io/simulated-run-time: 3h}}, spec: {containers: [{name: main, image: 'example.com/work:1', resources: {requests: {
                      cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}], schedulerName: berth, restartPolicy: Never, priorityClassName: p50,
              nodeSelector: {kubernetes.io/hostname: n1}}}}}, {apiVersion: batch/v1, kind: Job, metadata: {name: long2, labels: {
            kai.scheduler/queue: a}}, spec: {parallelism: 1, completions: 1, backoffLimit: 1000, template: {metadata: {labels: {
                app: long2, kai.scheduler/queue: a}, annotations: {berth.io/simulated-run-time: 12h}}, spec: {containers: [{name: main,
                  image: 'example.com/work:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}], schedulerName: berth,
              restartPolicy: Never, priorityClassName: p50, nodeSelector: {kubernetes.io/hostname: n2}}}}}, {apiVersion: batch/v1,
        kind: Job, metadata: {name: long3, labels: {kai.scheduler/queue: a}}, spec: {parallelism: 1, completions: 1, backoffLimit: 1000,
          template: {metadata: {labels: {app: long3, kai.scheduler/queue: a}, annotations: {berth.io/simulated-run-time: 12h}}, spec: {
              containers: [{name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}],
              schedulerName: berth, restartPolicy: Never, priorityClassName: p50, nodeSelector: {kubernetes.io/hostname: n3}}}}}]}
- {at: 1m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: me, labels: {kai.scheduler/queue: a}, annotations: {kai.scheduler/batch-min-member: '2'}},
        spec: {parallelism: 2, completions: 2, backoffLimit: 1000, template: {metadata: {labels: {app: me, kai.scheduler/queue: a},
              annotations: {berth.io/simulated-run-time: 1h}}, spec: {containers: [{name: main, image: 'example.com/work:1', resources: {
                    requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}], schedulerName: berth, restartPolicy: Never, priorityClassName: p50}}}}]}
- {at: 20m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: later, labels: {kai.scheduler/queue: a}}, spec: {parallelism: 1,
          completions: 1, backoffLimit: 1000, template: {metadata: {labels: {app: later, kai.scheduler/queue: a}, annotations: {
                berth.io/simulated-run-time: 8h}}, spec: {containers: [{name: main, image: 'example.com/work:1', resources: {requests: {
                      cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}], schedulerName: berth, restartPolicy: Never, priorityClassName: p50}}}}]}
- {at: 2h0m17s, lose: n0}
- {at: 2h1m43s, recover: n0}
