---
[{at: 1m, drain: g1}]
