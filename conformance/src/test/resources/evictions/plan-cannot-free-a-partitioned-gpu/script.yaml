- {at: 0s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: small0-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: quarter, count: 1}}]}}}}, {apiVersion: apps/v1, kind: ReplicaSet,
        metadata: {name: small0}, spec: {replicas: 1, selector: {matchLabels: {job: small0}}, template: {metadata: {labels: {
                job: small0}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0,
                  resourceClaimTemplateName: small0-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                    requests: {cpu: '1'}}}]}}}}]}
- {at: 1s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: small1-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: quarter, count: 1}}]}}}}, {apiVersion: apps/v1, kind: ReplicaSet,
        metadata: {name: small1}, spec: {replicas: 1, selector: {matchLabels: {job: small1}}, template: {metadata: {labels: {
                job: small1}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0,
                  resourceClaimTemplateName: small1-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                    requests: {cpu: '1'}}}]}}}}]}
- {at: 2s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: small2-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: quarter, count: 1}}]}}}}, {apiVersion: apps/v1, kind: ReplicaSet,
        metadata: {name: small2}, spec: {replicas: 1, selector: {matchLabels: {job: small2}}, template: {metadata: {labels: {
                job: small2}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0,
                  resourceClaimTemplateName: small2-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                    requests: {cpu: '1'}}}]}}}}]}
- {at: 3s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: small3-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: quarter, count: 1}}]}}}}, {apiVersion: apps/v1, kind: ReplicaSet,
        metadata: {name: small3}, spec: {replicas: 1, selector: {matchLabels: {job: small3}}, template: {metadata: {labels: {
                job: small3}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0,
                  resourceClaimTemplateName: small3-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {
                    requests: {cpu: '1'}}}]}}}}]}
- {at: 100s, create: [{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: large-c0}, spec: {spec: {
            devices: {requests: [{name: r0, exactly: {deviceClassName: full, count: 1}}]}}}}, {apiVersion: apps/v1, kind: ReplicaSet,
        metadata: {name: large}, spec: {replicas: 1, selector: {matchLabels: {job: large}}, template: {metadata: {labels: {
                job: large}}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimTemplateName: large-c0}],
              containers: [{name: main, image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}}}]}
