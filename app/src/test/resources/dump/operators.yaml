# An object of each kind with a rule. It has text that the rule reads, and the password "hush" in text that nothing reads.
apiVersion: v1
kind: Node
metadata: {name: n1, labels: {disk: ssd, pool: batch, rack: r1}}
status: {allocatable: {cpu: "64", memory: 512Gi, pods: "110", nvidia.com/gpu: "8"}}
---
apiVersion: v1
kind: List
items:
- apiVersion: ray.io/v1
  kind: RayCluster
  metadata: {name: ray}
  spec: &ray
    enableInTreeAutoscaling: true
    autoscalerOptions: {resources: {limits: {cpu: 300m, memory: 1Gi}}, env: [{name: TOKEN, value: hush}]}
    gcsFaultToleranceOptions: {backend: rocksdb, redisAddress: "redis://ray:hush@redis", redisPassword: {value: hush}}
    headGroupSpec:
      rayStartParams: {redis-password: hush}
      template: &pod
        metadata: {labels: {team: a}, annotations: {example.com/check: hush}}
        spec:
          nodeSelector: {pool: batch}
          containers:
          - name: node
            image: app:1
            args: [hush]
            readinessProbe: {httpGet: {port: 80, path: "/ready?token=hush"}}
            resources: {requests: {cpu: 250m, memory: 1Gi}}
    workerGroupSpecs: [{groupName: gpu, replicas: 2, labels: {group: gpu}, template: *pod}]
- apiVersion: ray.io/v1
  kind: RayJob
  metadata: {name: tune}
  spec:
    entrypoint: tune --token hush
    submissionMode: SidecarMode
    deletionStrategy: {deletionRules: [{policy: DeleteWorkers, condition: {jobStatus: FAILED}}]}
    rayClusterSpec: *ray
  status: {jobStatus: FAILED, jobDeploymentStatus: Failed, rayClusterName: tune-abc, message: "Traceback: hush"}
- apiVersion: ray.io/v1
  kind: RayService
  metadata: {name: serve}
  spec: {serveConfigV2: "token: hush", upgradeStrategy: {type: None}, rayClusterConfig: *ray}
- apiVersion: kubeflow.org/v1
  kind: PyTorchJob
  metadata: {name: torch}
  spec: {elasticPolicy: {rdzvConf: [{key: password, value: hush}]}, pytorchReplicaSpecs: {Worker: {replicas: 2, template: *pod}}}
  status: {conditions: [{type: Failed, status: "True", message: hush}]}
- apiVersion: kubeflow.org/v2beta1
  kind: MPIJob
  metadata: {name: mpi}
  spec:
    launcherCreationPolicy: WaitForWorkersReady
    mpiReplicaSpecs: {Launcher: {restartPolicy: ExitCode, template: *pod}, Worker: {replicas: 2, template: *pod}}
- apiVersion: jobset.x-k8s.io/v1alpha2
  kind: JobSet
  metadata: {name: set, annotations: {alpha.jobset.sigs.k8s.io/exclusive-topology: rack}}
  spec:
    failurePolicy: {maxRestarts: 2, rules: [{name: any, action: RestartJobSet}]}
    replicatedJobs:
    - {name: load, template: {spec: {template: *pod}}}
    - {name: fit, dependsOn: [{name: load, status: Complete}], template: {spec: {parallelism: 2, backoffLimit: 0, template: *pod}}}
- apiVersion: trainer.kubeflow.org/v1alpha1
  kind: ClusterTrainingRuntime
  metadata: {name: shared}
  spec: &runtime
    mlPolicy: {numNodes: 1}
    template:
      spec:
        managedBy: example.com/controller
        replicatedJobs:
        - {name: node, template: {metadata: {labels: {trainer.kubeflow.org/trainjob-ancestor-step: trainer}}, spec: {template: *pod}}}
- {apiVersion: trainer.kubeflow.org/v1alpha1, kind: TrainingRuntime, metadata: {name: own}, spec: *runtime}
- apiVersion: trainer.kubeflow.org/v1alpha1
  kind: TrainJob
  metadata: {name: llm}
  spec:
    runtimeRef: {kind: TrainingRuntime, name: own}
    initializer: {dataset: {storageUri: "s3://key:hush@data"}}
    trainer: {numNodes: 2, image: "trainer:2", command: [hush], resourcesPerNode: {limits: {nvidia.com/gpu: "1"}}}
    podTemplateOverrides: [{targetJobs: [{name: node}], spec: {nodeSelector: {disk: ssd}, tolerations: [{key: gpu, operator: Exists}]}}]
- apiVersion: leaderworkerset.x-k8s.io/v1
  kind: LeaderWorkerSet
  metadata: {name: llama, annotations: {leaderworkerset.sigs.k8s.io/exclusive-topology: rack}}
  spec:
    replicas: 2
    rolloutStrategy: {rollingUpdateConfiguration: {maxSurge: 50%}}
    leaderWorkerTemplate: {size: 2, restartPolicy: None, workerTemplate: *pod}
- apiVersion: batch.volcano.sh/v1alpha1
  kind: Job
  metadata: {name: volcano}
  spec:
    schedulerName: default-scheduler
    queue: research
    plugins: {ssh: ["--ssh-private-key=hush"]}
    policies: [{events: [PodPending], action: AbortJob}]
    volumes: [{mountPath: /data, volumeClaimName: data}]
    tasks: [{name: work, replicas: 2, topologyPolicy: restricted, template: *pod}]
- apiVersion: sparkoperator.k8s.io/v1beta2
  kind: SparkApplication
  metadata: {name: etl}
  spec:
    type: Python
    mode: client
    image: spark:4
    mainApplicationFile: "https://etl:hush@example.com/etl.py"
    sparkConf:
      spark.executor.instances: "3"
      spark.executor.memory: 2g
      spark.executor.memoryOverheadFactor: "0.2"
      spark.kubernetes.executor.request.cores: 700m
      spark.memory.offHeap.enabled: "true"
      spark.memory.offHeap.size: 1g
      spark.kubernetes.node.selector.pool: batch
      spark.kubernetes.driver.node.selector.disk: ssd
      spark.executorEnv.TOKEN: hush
      spark.mongodb.read.connection.uri: "mongodb://etl:hush@db"
    driver: {memory: 3g, coreLimit: "2", envVars: {name: hush}, sidecars: [{name: log, image: "log:1", args: [hush]}]}
    executor: {gpu: {name: nvidia.com/gpu, quantity: 1}, javaOptions: -Dpassword=hush}
  status: {applicationState: {state: RUNNING, errorMessage: hush}}
- apiVersion: argoproj.io/v1alpha1
  kind: Rollout
  metadata: {name: api}
  spec:
    selector: {matchLabels: {team: a}}
    strategy: {canary: {maxSurge: 50%, steps: [{analysis: {args: [{name: token, value: hush}]}}]}}
    template: *pod
- apiVersion: serving.knative.dev/v1
  kind: Service
  metadata: {name: hello}
  spec:
    template:
      metadata: {annotations: {autoscaling.knative.dev/min-scale: "2"}}
      spec: {containers: [{name: main, image: "hello:1", env: [{name: TOKEN, value: hush}]}]}
  status: {url: "https://user:hush@hello.example.com"}
- apiVersion: example.com/v1
  kind: RenderFarm
  metadata: {name: render, annotations: {example.com/disk: ssd, example.com/token: hush}}
  spec:
    podLabels: {app: render}
    env: [{name: TOKEN, value: hush}]
    settings: {pool.gpu.size: "2", licence: hush}
    farm: {quality: high, pools: {gpu: {picture: "render:1", cores: 300m}}}
  status: {stage: Running, message: hush}
- apiVersion: example.com/v1
  kind: Crawler
  metadata: {name: crawl}
  spec: {tags: {site: news}, placement: {disk: ssd}, size: {cpu: 700m}, login: {password: hush}}
- apiVersion: resource.k8s.io/v1
  kind: ResourceClaimTemplate
  metadata: {name: nic}
  spec:
    spec:
      devices:
        requests: [{name: nic, exactly: {deviceClassName: nic}}]
        config: [{opaque: {driver: nic.example.com, parameters: {users: [{name: hush, key: hush}]}}}]
