apiVersion: v1
items:
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2026-12-25T04:01:51Z"
    name: n1
    resourceVersion: "215"
    uid: 96235cc8-8530-498c-8bf9-a71c66c1bfeb
  spec: {}
  status:
    allocatable:
      cpu: "8"
      memory: 16Gi
      pods: "110"
    capacity:
      cpu: "8"
      memory: 16Gi
      pods: "110"
    daemonEndpoints:
      kubeletEndpoint:
        Port: 0
    nodeInfo:
      architecture: ""
      bootID: ""
      containerRuntimeVersion: ""
      kernelVersion: ""
      kubeProxyVersion: ""
      kubeletVersion: ""
      machineID: ""
      operatingSystem: ""
      osImage: ""
      systemUUID: ""
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: "2"
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"annotations":{},"name":"web","namespace":"default"},"spec":{"replicas":2,"selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"annotations":{"checksum":"one"},"labels":{"app":"web"}},"spec":{"containers":[{"env":[{"name":"LEVEL","value":"debug"},{"name":"EMPTY","value":""},{"name":"POD","valueFrom":{"fieldRef":{"fieldPath":"metadata.name"}}}],"image":"web:1","imagePullPolicy":"IfNotPresent","name":"web","ports":[{"containerPort":8080},{"containerPort":53,"protocol":"UDP"},{"containerPort":53}],"readinessProbe":{"httpGet":{"path":"/ready","port":8080},"initialDelaySeconds":0},"resources":{"limits":{"cpu":0.5,"memory":"1024Mi"}},"volumeMounts":[{"mountPath":"/token","name":"token","readOnly":false}]}],"hostNetwork":false,"nodeSelector":{},"serviceAccountName":"default","tolerations":[{"key":"spot","operator":"Exists","value":""}],"volumes":[{"name":"scratch"},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"path":"token"}},{"downwardAPI":{"items":[{"path":"cpu","resourceFieldRef":{"containerName":"web","resource":"limits.cpu"}}]}}]}}]}}}}
    creationTimestamp: "2026-12-25T04:01:53Z"
    generation: 2
    name: web
    namespace: default
    resourceVersion: "331"
    uid: b1a223e7-387a-477d-aa39-8a64382c5a4b
  spec:
    progressDeadlineSeconds: 600
    replicas: 2
    revisionHistoryLimit: 10
    selector:
      matchLabels:
        app: web
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 25%
      type: RollingUpdate
    template:
      metadata:
        annotations:
          checksum: one
          kubectl.kubernetes.io/restartedAt: "2026-12-01T00:00:00Z"
        labels:
          app: web
      spec:
        containers:
        - env:
          - name: INJECTED
            value: x
          - name: LEVEL
            value: debug
          - name: EMPTY
          - name: POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          image: web:1
          imagePullPolicy: IfNotPresent
          name: web
          ports:
          - containerPort: 8080
            protocol: TCP
          - containerPort: 53
            protocol: UDP
          - containerPort: 53
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              path: /ready
              port: 8080
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            limits:
              cpu: 500m
              memory: 1Gi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
          volumeMounts:
          - mountPath: /token
            name: token
        dnsPolicy: ClusterFirst
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        serviceAccount: default
        serviceAccountName: default
        terminationGracePeriodSeconds: 30
        tolerations:
        - key: spot
          operator: Exists
        volumes:
        - emptyDir: {}
          name: scratch
        - name: token
          projected:
            defaultMode: 420
            sources:
            - serviceAccountToken:
                expirationSeconds: 3600
                path: token
            - downwardAPI:
                items:
                - path: cpu
                  resourceFieldRef:
                    containerName: web
                    divisor: "0"
                    resource: limits.cpu
  status:
    availableReplicas: 2
    conditions:
    - lastTransitionTime: "2026-12-25T04:02:06Z"
      lastUpdateTime: "2026-12-25T04:02:06Z"
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: "True"
      type: Available
    - lastTransitionTime: "2026-12-25T04:01:54Z"
      lastUpdateTime: "2026-12-25T04:02:11Z"
      message: ReplicaSet "web-7bc5d57fbd" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: "True"
      type: Progressing
    observedGeneration: 2
    readyReplicas: 2
    replicas: 2
    terminatingReplicas: 0
    updatedReplicas: 2
- apiVersion: apps/v1
  kind: ReplicaSet
  metadata:
    annotations:
      deployment.kubernetes.io/desired-replicas: "2"
      deployment.kubernetes.io/max-replicas: "3"
      deployment.kubernetes.io/revision: "2"
    creationTimestamp: "2026-12-25T04:01:56Z"
    generation: 2
    labels:
      app: web
      pod-template-hash: 7bc5d57fbd
    name: web-7bc5d57fbd
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: Deployment
      name: web
      uid: b1a223e7-387a-477d-aa39-8a64382c5a4b
    resourceVersion: "314"
    uid: d1f06dd0-16e5-4a1c-bf5b-a3b398e67641
  spec:
    replicas: 2
    selector:
      matchLabels:
        app: web
        pod-template-hash: 7bc5d57fbd
    template:
      metadata:
        annotations:
          checksum: one
          kubectl.kubernetes.io/restartedAt: "2026-12-01T00:00:00Z"
        labels:
          app: web
          pod-template-hash: 7bc5d57fbd
      spec:
        containers:
        - env:
          - name: INJECTED
            value: x
          - name: LEVEL
            value: debug
          - name: EMPTY
          - name: POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          image: web:1
          imagePullPolicy: IfNotPresent
          name: web
          ports:
          - containerPort: 8080
            protocol: TCP
          - containerPort: 53
            protocol: UDP
          - containerPort: 53
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              path: /ready
              port: 8080
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            limits:
              cpu: 500m
              memory: 1Gi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
          volumeMounts:
          - mountPath: /token
            name: token
        dnsPolicy: ClusterFirst
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        serviceAccount: default
        serviceAccountName: default
        terminationGracePeriodSeconds: 30
        tolerations:
        - key: spot
          operator: Exists
        volumes:
        - emptyDir: {}
          name: scratch
        - name: token
          projected:
            defaultMode: 420
            sources:
            - serviceAccountToken:
                expirationSeconds: 3600
                path: token
            - downwardAPI:
                items:
                - path: cpu
                  resourceFieldRef:
                    containerName: web
                    divisor: "0"
                    resource: limits.cpu
  status:
    availableReplicas: 2
    fullyLabeledReplicas: 2
    observedGeneration: 2
    readyReplicas: 2
    replicas: 2
    terminatingReplicas: 0
- apiVersion: apps/v1
  kind: ReplicaSet
  metadata:
    annotations:
      deployment.kubernetes.io/desired-replicas: "2"
      deployment.kubernetes.io/max-replicas: "3"
      deployment.kubernetes.io/revision: "1"
    creationTimestamp: "2026-12-25T04:01:54Z"
    generation: 3
    labels:
      app: web
      pod-template-hash: 8686bbfb75
    name: web-8686bbfb75
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: Deployment
      name: web
      uid: b1a223e7-387a-477d-aa39-8a64382c5a4b
    resourceVersion: "330"
    uid: 1fbdfdae-2f8f-4216-8c98-175903dbf728
  spec:
    replicas: 0
    selector:
      matchLabels:
        app: web
        pod-template-hash: 8686bbfb75
    template:
      metadata:
        annotations:
          checksum: one
        labels:
          app: web
          pod-template-hash: 8686bbfb75
      spec:
        containers:
        - env:
          - name: LEVEL
            value: debug
          - name: EMPTY
          - name: POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          image: web:1
          imagePullPolicy: IfNotPresent
          name: web
          ports:
          - containerPort: 8080
            protocol: TCP
          - containerPort: 53
            protocol: UDP
          - containerPort: 53
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              path: /ready
              port: 8080
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            limits:
              cpu: 500m
              memory: 1Gi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
          volumeMounts:
          - mountPath: /token
            name: token
        dnsPolicy: ClusterFirst
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        serviceAccount: default
        serviceAccountName: default
        terminationGracePeriodSeconds: 30
        tolerations:
        - key: spot
          operator: Exists
        volumes:
        - emptyDir: {}
          name: scratch
        - name: token
          projected:
            defaultMode: 420
            sources:
            - serviceAccountToken:
                expirationSeconds: 3600
                path: token
            - downwardAPI:
                items:
                - path: cpu
                  resourceFieldRef:
                    containerName: web
                    divisor: "0"
                    resource: limits.cpu
  status:
    observedGeneration: 3
    replicas: 0
    terminatingReplicas: 0
- apiVersion: apps/v1
  kind: StatefulSet
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"annotations":{},"name":"archive","namespace":"default"},"spec":{"replicas":0,"selector":{"matchLabels":{"app":"archive"}},"template":{"metadata":{"labels":{"app":"archive"}},"spec":{"containers":[{"image":"archive","name":"archive"}]}},"volumeClaimTemplates":[{"metadata":{"name":"data"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}}]}}
    creationTimestamp: "2026-12-25T04:01:54Z"
    generation: 1
    name: archive
    namespace: default
    resourceVersion: "230"
    uid: 6793e5f2-4d88-47d9-a3c2-0411aa7cb3ae
  spec:
    persistentVolumeClaimRetentionPolicy:
      whenDeleted: Retain
      whenScaled: Retain
    podManagementPolicy: OrderedReady
    replicas: 0
    revisionHistoryLimit: 10
    selector:
      matchLabels:
        app: archive
    serviceName: ""
    template:
      metadata:
        labels:
          app: archive
      spec:
        containers:
        - image: archive
          imagePullPolicy: Always
          name: archive
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
    updateStrategy:
      rollingUpdate:
        maxUnavailable: 1
        partition: 0
      type: RollingUpdate
    volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes:
        - ReadWriteOnce
        resources:
          requests:
            storage: 1Gi
        volumeMode: Filesystem
      status:
        phase: Pending
  status:
    availableReplicas: 0
    collisionCount: 0
    currentRevision: archive-76498556b9
    observedGeneration: 1
    replicas: 0
    updateRevision: archive-76498556b9
- apiVersion: apps/v1
  kind: StatefulSet
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"annotations":{},"name":"db","namespace":"default"},"spec":{"replicas":2,"selector":{"matchLabels":{"app":"db"}},"template":{"metadata":{"labels":{"app":"db"}},"spec":{"containers":[{"args":["--primary"],"image":"db","name":"db"}]}}}}
    creationTimestamp: "2026-12-25T04:01:54Z"
    generation: 1
    name: db
    namespace: default
    resourceVersion: "312"
    uid: 11f8da3f-8e94-4daa-996f-5207683ea566
  spec:
    persistentVolumeClaimRetentionPolicy:
      whenDeleted: Retain
      whenScaled: Retain
    podManagementPolicy: OrderedReady
    replicas: 2
    revisionHistoryLimit: 10
    selector:
      matchLabels:
        app: db
    serviceName: ""
    template:
      metadata:
        labels:
          app: db
      spec:
        containers:
        - args:
          - --primary
          image: db
          imagePullPolicy: Always
          name: db
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
    updateStrategy:
      rollingUpdate:
        maxUnavailable: 1
        partition: 0
      type: RollingUpdate
  status:
    availableReplicas: 2
    collisionCount: 0
    currentReplicas: 2
    currentRevision: db-6d49db445b
    observedGeneration: 1
    readyReplicas: 2
    replicas: 2
    updateRevision: db-6d49db445b
    updatedReplicas: 2
- apiVersion: apps/v1
  kind: DaemonSet
  metadata:
    annotations:
      deprecated.daemonset.template.generation: "1"
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"annotations":{},"name":"agent","namespace":"default"},"spec":{"selector":{"matchLabels":{"app":"agent"}},"template":{"metadata":{"labels":{"app":"agent"}},"spec":{"containers":[{"image":"agent:1","name":"agent"}],"volumes":[{"hostPath":{"path":"/var/log"},"name":"logs"}]}}}}
    creationTimestamp: "2026-12-25T04:01:54Z"
    generation: 1
    name: agent
    namespace: default
    resourceVersion: "275"
    uid: d7ea2812-b2e9-4776-9ba4-4720a5e2e286
  spec:
    revisionHistoryLimit: 10
    selector:
      matchLabels:
        app: agent
    template:
      metadata:
        labels:
          app: agent
      spec:
        containers:
        - image: agent:1
          imagePullPolicy: IfNotPresent
          name: agent
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
        volumes:
        - hostPath:
            path: /var/log
            type: ""
          name: logs
    updateStrategy:
      rollingUpdate:
        maxSurge: 0
        maxUnavailable: 1
      type: RollingUpdate
  status:
    currentNumberScheduled: 1
    desiredNumberScheduled: 1
    numberAvailable: 1
    numberMisscheduled: 0
    numberReady: 1
    observedGeneration: 1
    updatedNumberScheduled: 1
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"batch/v1","kind":"Job","metadata":{"annotations":{},"name":"report","namespace":"default"},"spec":{"template":{"spec":{"containers":[{"image":"report:1","name":"report"}],"restartPolicy":"Never"}}}}
    creationTimestamp: "2026-12-25T04:01:55Z"
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 51588b63-8fb6-408f-89ff-4c04e43e153e
      batch.kubernetes.io/job-name: report
      controller-uid: 51588b63-8fb6-408f-89ff-4c04e43e153e
      job-name: report
    name: report
    namespace: default
    resourceVersion: "285"
    uid: 51588b63-8fb6-408f-89ff-4c04e43e153e
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 51588b63-8fb6-408f-89ff-4c04e43e153e
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 51588b63-8fb6-408f-89ff-4c04e43e153e
          batch.kubernetes.io/job-name: report
          controller-uid: 51588b63-8fb6-408f-89ff-4c04e43e153e
          job-name: report
      spec:
        containers:
        - image: report:1
          imagePullPolicy: IfNotPresent
          name: report
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: "2026-12-25T04:01:55Z"
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-25T04:01:55Z"
    generateName: agent-
    generation: 1
    labels:
      app: agent
      controller-revision-hash: 6b9d5bd585
      pod-template-generation: "1"
    name: agent-zvb4h
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: agent
      uid: d7ea2812-b2e9-4776-9ba4-4720a5e2e286
    resourceVersion: "274"
    uid: 8f09db87-5775-4763-a920-8bbf46b20c6d
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - n1
    containers:
    - image: agent:1
      imagePullPolicy: IfNotPresent
      name: agent
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    volumes:
    - hostPath:
        path: /var/log
        type: ""
      name: logs
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: null
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-12-25T04:01:55Z"
      status: "True"
      type: PodScheduled
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-25T04:01:54Z"
    generateName: db-
    generation: 1
    labels:
      app: db
      apps.kubernetes.io/pod-index: "0"
      controller-revision-hash: db-6d49db445b
      statefulset.kubernetes.io/pod-name: db-0
    name: db-0
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: StatefulSet
      name: db
      uid: 11f8da3f-8e94-4daa-996f-5207683ea566
    resourceVersion: "276"
    uid: 7d1df908-0b7a-4b49-b7e6-5a603f99260a
  spec:
    containers:
    - args:
      - --primary
      image: db
      imagePullPolicy: Always
      name: db
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostname: db-0
    nodeName: n1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: null
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-12-25T04:01:54Z"
      status: "True"
      type: PodScheduled
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-25T04:02:02Z"
    generateName: db-
    generation: 1
    labels:
      app: db
      apps.kubernetes.io/pod-index: "1"
      controller-revision-hash: db-6d49db445b
      statefulset.kubernetes.io/pod-name: db-1
    name: db-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: StatefulSet
      name: db
      uid: 11f8da3f-8e94-4daa-996f-5207683ea566
    resourceVersion: "311"
    uid: fbacd08a-356f-4ab4-8187-ad2040df951c
  spec:
    containers:
    - args:
      - --primary
      image: db
      imagePullPolicy: Always
      name: db
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostname: db-1
    nodeName: n1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: null
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-12-25T04:02:02Z"
      status: "True"
      type: PodScheduled
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-25T04:01:55Z"
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: report-
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 51588b63-8fb6-408f-89ff-4c04e43e153e
      batch.kubernetes.io/job-name: report
      controller-uid: 51588b63-8fb6-408f-89ff-4c04e43e153e
      job-name: report
    name: report-sblzv
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: report
      uid: 51588b63-8fb6-408f-89ff-4c04e43e153e
    resourceVersion: "283"
    uid: a052835e-9593-4396-9476-443a98ea494d
  spec:
    containers:
    - image: report:1
      imagePullPolicy: IfNotPresent
      name: report
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Never
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: null
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-12-25T04:01:55Z"
      status: "True"
      type: PodScheduled
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"v1","kind":"Pod","metadata":{"annotations":{},"name":"shell","namespace":"default"},"spec":{"containers":[{"env":[{"name":"A","value":"b"}],"image":"shell","name":"shell","resources":{"limits":{"cpu":"10m"}}}],"tolerations":[{"key":"spot","operator":"Exists"}]}}
    creationTimestamp: "2026-12-25T04:01:55Z"
    generation: 1
    name: shell
    namespace: default
    resourceVersion: "284"
    uid: 3d755dbf-2c1c-413f-be8b-78ac65838c1c
  spec:
    containers:
    - env:
      - name: A
        value: b
      image: shell
      imagePullPolicy: Always
      name: shell
      resources:
        limits:
          cpu: 10m
        requests:
          cpu: 10m
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - key: spot
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: null
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-12-25T04:01:55Z"
      status: "True"
      type: PodScheduled
    phase: Running
    qosClass: Burstable
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      checksum: one
      kubectl.kubernetes.io/restartedAt: "2026-12-01T00:00:00Z"
    creationTimestamp: "2026-12-25T04:02:04Z"
    generateName: web-7bc5d57fbd-
    generation: 1
    labels:
      app: web
      pod-template-hash: 7bc5d57fbd
    name: web-7bc5d57fbd-vrbdw
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: web-7bc5d57fbd
      uid: d1f06dd0-16e5-4a1c-bf5b-a3b398e67641
    resourceVersion: "313"
    uid: 97f16505-9b01-471e-a292-cfb5c5b5c45d
  spec:
    containers:
    - env:
      - name: INJECTED
        value: x
      - name: LEVEL
        value: debug
      - name: EMPTY
      - name: POD
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.name
      image: web:1
      imagePullPolicy: IfNotPresent
      name: web
      ports:
      - containerPort: 8080
        protocol: TCP
      - containerPort: 53
        protocol: UDP
      - containerPort: 53
        protocol: TCP
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: /ready
          port: 8080
          protocol: HTTP1
          scheme: HTTP
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 1
      resources:
        limits:
          cpu: 500m
          memory: 1Gi
        requests:
          cpu: 500m
          memory: 1Gi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /token
        name: token
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    tolerations:
    - key: spot
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - emptyDir: {}
      name: scratch
    - name: token
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3600
            path: token
        - downwardAPI:
            items:
            - path: cpu
              resourceFieldRef:
                containerName: web
                divisor: "0"
                resource: limits.cpu
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: null
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-12-25T04:02:04Z"
      status: "True"
      type: PodScheduled
    phase: Running
    qosClass: Guaranteed
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      checksum: one
      kubectl.kubernetes.io/restartedAt: "2026-12-01T00:00:00Z"
    creationTimestamp: "2026-12-25T04:01:56Z"
    generateName: web-7bc5d57fbd-
    generation: 1
    labels:
      app: web
      pod-template-hash: 7bc5d57fbd
    name: web-7bc5d57fbd-xckx5
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: web-7bc5d57fbd
      uid: d1f06dd0-16e5-4a1c-bf5b-a3b398e67641
    resourceVersion: "286"
    uid: cd4168cc-9fcd-4438-a8ef-d5df94d3b473
  spec:
    containers:
    - env:
      - name: INJECTED
        value: x
      - name: LEVEL
        value: debug
      - name: EMPTY
      - name: POD
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.name
      image: web:1
      imagePullPolicy: IfNotPresent
      name: web
      ports:
      - containerPort: 8080
        protocol: TCP
      - containerPort: 53
        protocol: UDP
      - containerPort: 53
        protocol: TCP
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: /ready
          port: 8080
          protocol: HTTP1
          scheme: HTTP
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 1
      resources:
        limits:
          cpu: 500m
          memory: 1Gi
        requests:
          cpu: 500m
          memory: 1Gi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /token
        name: token
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    tolerations:
    - key: spot
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - emptyDir: {}
      name: scratch
    - name: token
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3600
            path: token
        - downwardAPI:
            items:
            - path: cpu
              resourceFieldRef:
                containerName: web
                divisor: "0"
                resource: limits.cpu
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: null
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-12-25T04:01:56Z"
      status: "True"
      type: PodScheduled
    phase: Running
    qosClass: Guaranteed
kind: List
metadata:
  resourceVersion: ""
