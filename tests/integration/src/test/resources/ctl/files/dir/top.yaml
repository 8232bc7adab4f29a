---
{apiVersion: v1, kind: ConfigMap, metadata: {name: top, labels: {version: v1}}}
