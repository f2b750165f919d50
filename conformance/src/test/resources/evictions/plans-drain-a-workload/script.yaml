- {at: 1m, create: [{apiVersion: v1, kind: Pod, metadata: {name: big0, labels: {app: big0}}, spec: {priorityClassName: train,
          containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '7'}}}]}}]}
- {at: 21m, create: [{apiVersion: v1, kind: Pod, metadata: {name: big1, labels: {app: big1}}, spec: {priorityClassName: train,
          containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '7'}}}]}}]}
- {at: 41m, create: [{apiVersion: v1, kind: Pod, metadata: {name: big2, labels: {app: big2}}, spec: {priorityClassName: train,
          containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '7'}}}]}}]}
- {at: 61m, create: [{apiVersion: v1, kind: Pod, metadata: {name: big3, labels: {app: big3}}, spec: {priorityClassName: train,
          containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '7'}}}]}}]}
- {at: 81m, create: [{apiVersion: v1, kind: Pod, metadata: {name: big4, labels: {app: big4}}, spec: {priorityClassName: train,
          containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '7'}}}]}}]}
