---
{apiVersion: v1, kind: ConfigMap, metadata: {name: app, namespace: other}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: top}}
