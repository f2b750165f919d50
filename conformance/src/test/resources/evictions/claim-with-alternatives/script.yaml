- {at: 1m, create: {apiVersion: batch/v1, kind: Job, metadata: {name: loan0, labels: {kai.scheduler/queue: c}}, spec: {parallelism: 1,
        completions: 1, backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train, restartPolicy: Never,
            containers: [{name: main, image: work, resources: {requests: {cpu: 4}, claims: [{name: gpus}]}}], resourceClaims: [{
                name: gpus, resourceClaimTemplateName: two}]}}}}}
- {at: 2m, create: {apiVersion: batch/v1, kind: Job, metadata: {name: loan1, labels: {kai.scheduler/queue: c}}, spec: {parallelism: 1,
        completions: 1, backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train, restartPolicy: Never,
            containers: [{name: main, image: work, resources: {requests: {cpu: 4}, claims: [{name: gpus}]}}], resourceClaims: [{
                name: gpus, resourceClaimTemplateName: two}]}}}}}
- {at: 10m, create: {apiVersion: batch/v1, kind: Job, metadata: {name: owner, labels: {kai.scheduler/queue: b}}, spec: {parallelism: 1,
        completions: 1, backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train, restartPolicy: Never,
            containers: [{name: main, image: work, resources: {requests: {cpu: 4}, claims: [{name: gpus}]}}], resourceClaims: [{
                name: gpus, resourceClaimTemplateName: wanted}]}}}}}
