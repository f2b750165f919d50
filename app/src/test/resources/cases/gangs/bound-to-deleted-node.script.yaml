---
[{at: 200ms, uncordon: steady}, {at: 500ms, delete: node/spot}]
