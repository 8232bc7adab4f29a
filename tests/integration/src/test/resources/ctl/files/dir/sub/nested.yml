---
{apiVersion: v1, kind: ConfigMap, metadata: {name: nested, labels: {version: v2}}}
