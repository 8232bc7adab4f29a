---
{apiVersion: example.com/v1, kind: Unknown, metadata: {name: app}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: Invalid}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: top}}
