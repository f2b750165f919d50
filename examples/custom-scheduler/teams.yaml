apiVersion: v1
kind: ConfigMap
metadata: {name: team-quota, namespace: kube-system}
data: {web: "1"}
---
apiVersion: v1
kind: Pod
metadata: {name: web-small, labels: {team: web}}
spec:
  schedulerName: my-scheduler
  containers: [{name: main, image: registry.example/web, resources: {requests: {cpu: "1"}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: web-large, labels: {team: web}}
spec:
  schedulerName: my-scheduler
  containers: [{name: main, image: registry.example/web, resources: {requests: {cpu: "2"}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: payroll, labels: {approval: required}}
spec:
  schedulerName: my-scheduler
  containers: [{name: main, image: registry.example/payroll, resources: {requests: {cpu: 500m}}}]
