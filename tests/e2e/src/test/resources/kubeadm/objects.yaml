# The objects of the cluster that KubeadmMigrationTest migrates. The DaemonSet is also the template of its Helm chart.
kind: DaemonSet
apiVersion: apps/v1
metadata: {name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent, role: agent }}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: main, image: local/app, imagePullPolicy: Never}]
---
kind: Deployment
apiVersion: apps/v1
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: main
        image: local/app
        imagePullPolicy: Never
        command: [/busybox, httpd, -f, -h, /]
        env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: password, key: password}}}]
        resources: {requests: {cpu: 10m}, limits: {memory: 64Mi}}
        readinessProbe: {httpGet: {path: /text, port: 80}, timeoutSeconds: 5}
---
kind: StatefulSet
apiVersion: apps/v1
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: main, image: local/app, imagePullPolicy: Never, volumeMounts: [{name: data, mountPath: /data}]}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], storageClassName: local, resources: {requests: {storage: 1Mi}}}
---
kind: CustomResourceDefinition
apiVersion: apiextensions.k8s.io/v1
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    selectableFields: [{jsonPath: .spec.color}]
    additionalPrinterColumns: [{name: Color, type: string, jsonPath: .spec.color}]
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            x-kubernetes-validations: [{rule: self.size < 10}]
            properties: {color: {type: string}, size: {type: integer, minimum: 0, default: 3}}
---
kind: CustomResourceDefinition
apiVersion: apiextensions.k8s.io/v1
metadata: {name: gadgets.example.com}
spec:
  group: example.com
  scope: Cluster
  names: {kind: Gadget, plural: gadgets}
  conversion:
    strategy: Webhook
    webhook: {conversionReviewVersions: [v1], clientConfig: {service: {namespace: default, name: absent}}}
  versions:
  - {name: v2, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
  - name: v1
    served: false
    storage: false
    additionalPrinterColumns: [{name: Size, type: integer, jsonPath: .size}]
    schema: {openAPIV3Schema: {type: object}}
---
{kind: Widget, apiVersion: example.com/v1, metadata: {name: one}, spec: {color: "grün <&>"}}
---
{kind: Gadget, apiVersion: example.com/v2, metadata: {name: one}, values: [1.5, null, {}, []]}
---
kind: List
apiVersion: v1
items:
- {kind: Secret, apiVersion: v1, metadata: {name: password}, data: {password: czNjcmV0}}
- kind: Secret
  apiVersion: v1
  metadata: {name: legacy, annotations: {kubernetes.io/service-account.name: default}}
  type: kubernetes.io/service-account-token
- kind: Role
  apiVersion: rbac.authorization.k8s.io/v1
  metadata: {name: app}
  rules: [{apiGroups: ["", example.com], resources: [secrets, configmaps, pods, widgets], verbs: [get, create]}]
- kind: RoleBinding
  apiVersion: rbac.authorization.k8s.io/v1
  metadata: {name: app}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: app}
  subjects: [{kind: Group, name: "system:serviceaccounts:default"}]
- kind: Service
  apiVersion: v1
  metadata: {name: web}
  spec: {type: NodePort, clusterIP: 10.96.0.80, selector: {app: web}, ports: [{port: 80, nodePort: 20080}]}
- {kind: StorageClass, apiVersion: storage.k8s.io/v1, metadata: {name: local}, provisioner: kubernetes.io/no-provisioner}
- kind: PersistentVolume
  apiVersion: v1
  metadata: {name: data}
  spec:
    accessModes: [ReadWriteOnce]
    capacity: {storage: 1Mi}
    storageClassName: local
    local: {path: /var/lib/volume}
    nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [alpha]}]}]}}
- kind: Job
  apiVersion: batch/v1
  metadata: {name: once}
  spec: &job
    template:
      spec: {restartPolicy: Never, containers: [{name: main, image: local/app, imagePullPolicy: Never, command: [/busybox, "true"]}]}
- {kind: CronJob, apiVersion: batch/v1, metadata: {name: never}, spec: {schedule: "@daily", suspend: true, jobTemplate: {spec: *job}}}
- kind: ReplicationController
  apiVersion: v1
  metadata: {name: idle}
  spec: {replicas: 0, template: {metadata: {labels: {app: idle}}, spec: {containers: [{name: main, image: local/app}]}}}
- kind: HorizontalPodAutoscaler
  apiVersion: autoscaling/v2
  metadata: {name: idle}
  spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: v1, kind: ReplicationController, name: idle}}
- {kind: PodDisruptionBudget, apiVersion: policy/v1, metadata: {name: web}, spec: {maxUnavailable: 2, selector: {matchLabels: {app: web}}}}
- {kind: Ingress, apiVersion: networking.k8s.io/v1, metadata: {name: web}, spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}
- {kind: IngressClass, apiVersion: networking.k8s.io/v1, metadata: {name: other}, spec: {controller: example.com/ingress}}
- {kind: NetworkPolicy, apiVersion: networking.k8s.io/v1, metadata: {name: idle}, spec: {podSelector: {matchLabels: {app: idle}}}}
- {kind: ResourceQuota, apiVersion: v1, metadata: {name: quota}, spec: {hard: {services: "10"}}}
- {kind: LimitRange, apiVersion: v1, metadata: {name: limits}, spec: {limits: [{type: PersistentVolumeClaim, max: {storage: 1Gi}}]}}
- {kind: RuntimeClass, apiVersion: node.k8s.io/v1, metadata: {name: other}, handler: other}
- {kind: CSIDriver, apiVersion: storage.k8s.io/v1, metadata: {name: example.com}, spec: {attachRequired: false}}
- {kind: CSIStorageCapacity, apiVersion: storage.k8s.io/v1, metadata: {name: local}, storageClassName: local}
- {kind: VolumeAttributesClass, apiVersion: storage.k8s.io/v1, metadata: {name: fast}, driverName: example.com, parameters: {iops: "9"}}
- {kind: DeviceClass, apiVersion: resource.k8s.io/v1, metadata: {name: gpu}, spec: {selectors: [{cel: {expression: "true"}}]}}
- kind: ResourceClaim
  apiVersion: resource.k8s.io/v1
  metadata: {name: gpu}
  spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}
- kind: ValidatingAdmissionPolicy
  apiVersion: admissionregistration.k8s.io/v1
  metadata: {name: policy}
  spec:
    matchConstraints: {resourceRules: &rules [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [podtemplates]}]}
    validations: [{expression: "false"}]
- kind: MutatingWebhookConfiguration
  apiVersion: admissionregistration.k8s.io/v1
  metadata: {name: webhook}
  webhooks:
  - name: webhook.example.com
    rules: *rules
    sideEffects: None
    admissionReviewVersions: [v1]
    clientConfig: {service: {namespace: default, name: absent}}
