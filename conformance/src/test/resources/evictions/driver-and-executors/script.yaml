- {at: 0s, create: [{apiVersion: v1, kind: Pod, metadata: {name: driver, labels: {app: driver, spark-role: driver, kai.scheduler/queue: a},
          annotations: {pod-group-name: etl}, uid: uid-driver}, spec: {containers: [{name: main, image: 'example.com/work:1', resources: {
                requests: {cpu: '4'}}}], schedulerName: berth, restartPolicy: Never, priorityClassName: p50, terminationGracePeriodSeconds: 30,
          priority: 50}}]}
- {at: 20s, create: [{apiVersion: v1, kind: Pod, metadata: {name: executor-0, labels: {app: executor-0, spark-role: executor, kai.scheduler/queue: a},
          annotations: {pod-group-name: etl}, ownerReferences: [{apiVersion: v1, kind: Pod, name: driver, uid: uid-driver, controller: true}]},
        spec: {containers: [{name: main, image: 'example.com/work:1', resources: {requests: {cpu: '7'}}}], schedulerName: berth,
          restartPolicy: Never, priorityClassName: p50}}, {apiVersion: v1, kind: Pod, metadata: {name: executor-1, labels: {app: executor-1,
            spark-role: executor, kai.scheduler/queue: a}, annotations: {pod-group-name: etl}, ownerReferences: [{apiVersion: v1,
              kind: Pod, name: driver, uid: uid-driver, controller: true}]}, spec: {containers: [{name: main, image: 'example.com/work:1',
              resources: {requests: {cpu: '7'}}}], schedulerName: berth, restartPolicy: Never, priorityClassName: p50}}, {apiVersion: v1,
        kind: Pod, metadata: {name: executor-2, labels: {app: executor-2, spark-role: executor, kai.scheduler/queue: a}, annotations: {
            pod-group-name: etl}, ownerReferences: [{apiVersion: v1, kind: Pod, name: driver, uid: uid-driver, controller: true}]},
        spec: {containers: [{name: main, image: 'example.com/work:1', resources: {requests: {cpu: '7'}}}], schedulerName: berth,
          restartPolicy: Never, priorityClassName: p50}}, {apiVersion: v1, kind: Pod, metadata: {name: executor-3, labels: {app: executor-3,
            spark-role: executor, kai.scheduler/queue: a}, annotations: {pod-group-name: etl}, ownerReferences: [{apiVersion: v1,
              kind: Pod, name: driver, uid: uid-driver, controller: true}]}, spec: {containers: [{name: main, image: 'example.com/work:1',
              resources: {requests: {cpu: '7'}}}], schedulerName: berth, restartPolicy: Never, priorityClassName: p50}}]}
- {at: 3h, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: me, labels: {kai.scheduler/queue: b}}, spec: {parallelism: 1,
          completions: 1, backoffLimit: 1000, template: {metadata: {labels: {app: me, kai.scheduler/queue: b}}, spec: {containers: [
                {name: main, image: 'example.com/work:1', resources: {requests: {cpu: '4'}}}], schedulerName: berth, restartPolicy: Never,
              priorityClassName: p50}}}}]}
