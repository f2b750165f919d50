apiVersion: v2
name: berth
description: A Kubernetes scheduler with queues, fair share and plans, and its webhook for in-place resizes
type: application
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
keywords: [scheduler, gpu, quota]
