# The test fills in the namespace and the server's certificate.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: tea}
webhooks:
- name: tea.example.com
  clientConfig: {service: {name: extension, namespace: NAMESPACE, path: /review}, caBundle: CA_BUNDLE}
  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: NAMESPACE}}
  rules:
  - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}
  admissionReviewVersions: [v1]
  sideEffects: None
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.tea.example.com}
spec:
  group: tea.example.com
  version: v1
  groupPriorityMinimum: 1000
  versionPriority: 10
  service: {name: extension, namespace: NAMESPACE}
  caBundle: CA_BUNDLE
