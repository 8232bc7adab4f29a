apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: rafts.example.org
spec:
  group: example.org
  scope: Namespaced
  names: {plural: rafts, kind: Raft}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object, properties: {logs: {type: integer, default: 9}}}
    additionalPrinterColumns: [{name: Logs, type: integer, jsonPath: .spec.logs}]
