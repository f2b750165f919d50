apiVersion: v1
kind: ResourceQuota
metadata: {name: ample, namespace: default}
spec: {hard: {requests.cpu: 1000, requests.memory: 10Ti}}
