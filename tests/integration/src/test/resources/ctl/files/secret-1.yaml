---
{apiVersion: v1, kind: Secret, metadata: {name: app}, data: {password: bmV3, token: MQ==}}
