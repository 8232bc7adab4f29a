---
{apiVersion: v1, kind: Secret, metadata: {name: app}, data: {token: Mg==}}
