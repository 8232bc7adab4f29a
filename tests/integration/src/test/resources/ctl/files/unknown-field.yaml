---
{apiVersion: v1, kind: ConfigMap, metadata: {name: unknown-field}, nosuch: 1}
