---
{apiVersion: v1, kind: ConfigMap, metadata: {name: app}}
---
{apiVersion: example.com/v1, kind: Note, metadata: {name: app, labels: {version: v1}}, spec: {text: third}}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: app, namespace: ignored}, provisioner: example.com/none}
