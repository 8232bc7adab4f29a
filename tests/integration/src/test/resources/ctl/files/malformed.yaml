apiVersion: v1
kind: ConfigMap
metadata: {name: top}
---
metadata: {name: [
