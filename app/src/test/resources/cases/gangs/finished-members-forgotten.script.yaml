---
[{at: 1m, finish: pod/train-0}, {at: 1m, finish: pod/train-1}, {at: 10m, delete: node/g1}, {at: 12m, finish: pod/train-2,
    phase: Failed}]
