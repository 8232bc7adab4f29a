# The objects of a generated namespace, for NamespaceGenerator. Each document is created once or
# twice, with $I as its number. <<a|b>> is a random choice, $NS the namespace, and $POD a pod's spec.
# Whatever belongs to the original alone has "prod" or an address in 192.0.2.0/24 in its value.
{apiVersion: v1, kind: ServiceAccount, metadata: {name: default}, imagePullSecrets: [{name: login-$I}],
  automountServiceAccountToken: <<false|true>>}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: kube-root-ca.crt, labels: {edited: "$I"}}}
---
{apiVersion: v1, kind: ServiceAccount,
  metadata: {name: app-$I, annotations: {<<note: a|eks.amazonaws.com/role-arn: prod>>}}}
---
{apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token, stringData: {extra: kept},
  metadata: {name: token-$I, annotations: {kubernetes.io/service-account.name: default}}}
---
{apiVersion: v1, kind: Secret, immutable: <<true|false>>, data: {binary: /wD+},
  stringData: {url: "db://<<web-0.$NS|web-0.$NS.svc>>:5432"},
  metadata: {name: login-$I, annotations: {<<note: a|replicator.example.com/replicate-to: prod>>}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings-$I, generateName: settings-},
  data: {host: web-0.$NS, namespace: $NS, empty: ""}, binaryData: {a: /wD+}}
---
{apiVersion: v1, kind: LimitRange, metadata: {name: limits-$I},
  spec: {limits: [{type: Container, defaultRequest: {cpu: 10m}}]}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: reader-$I},
  rules: [{apiGroups: [""], resources: [secrets], verbs: [get]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: readers-$I},
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader-0},
  subjects: [{kind: User, name: alice}, {kind: ServiceAccount, name: default, namespace: $NS},
    {kind: <<User, name: "system:serviceaccount:$NS:default"|Group, name: "system:serviceaccounts:$NS">>}]}
---
{apiVersion: v1, kind: Service,
  metadata: {name: web-$I, annotations: {<<note: a|external-dns.alpha.kubernetes.io/hostname: prod.example>>}},
  spec: {selector: {app: web-0}, ports: [{port: 80}],
    <<type: ClusterIP|clusterIP: None|type: NodePort|externalIPs: [192.0.2.1]>>}}
---
{apiVersion: v1, kind: Service, metadata: {name: public-$I},
  spec: {type: LoadBalancer, loadBalancerIP: 192.0.2.2, ports: [{port: 443}], selector: {app: web-0},
    externalTrafficPolicy: <<Local|Cluster>>, loadBalancerSourceRanges: [10.0.0.0/8]}}
---
{apiVersion: v1, kind: Service, metadata: {name: alias-$I}, spec: {type: ExternalName, externalName: prod.example}}
---
{apiVersion: v1, kind: Service, metadata: {name: outside-$I}, spec: {ports: [{port: 5432}]}}
---
{apiVersion: v1, kind: Endpoints, metadata: {name: outside-$I},
  subsets: [{addresses: [{ip: 192.0.2.3}], ports: [{port: 5432}]}]}
---
{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, endpoints: [{addresses: [192.0.2.4]}],
  metadata: {name: written-$I, labels: {kubernetes.io/service-name: outside-0}}}
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web-$I},
  spec: {<<rules: [{host: prod.example}]|defaultBackend: {service: {name: web-0, port: {number: 80}}}>>}}
---
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: web-$I},
  spec: {podSelector: {}, ingress: [{from: [{podSelector: {}}]}],
    egress: [<<{}|{to: [{namespaceSelector: {}}]}|{to: [{ipBlock: {cidr: 0.0.0.0/0}}]}>>]}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-$I},
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: manual,
    <<volumeMode: Filesystem|volumeName: prod-volume>>}}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web-$I},
  spec: {selector: {matchLabels: {app: web-$I}}, <<minAvailable: 1|maxUnavailable: 50%>>}}
---
{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: leader-$I},
  spec: {holderIdentity: a, leaseDurationSeconds: 15, leaseTransitions: 7}}
---
{apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: {name: pool-$I}, storageClassName: prod}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: gpu-$I},
  spec: {devices: {requests: [{name: a, exactly: {deviceClassName: gpu}}]}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: gpu-$I},
  spec: {spec: {devices: {requests: [{name: a, exactly: {deviceClassName: gpu}}]}}}}
---
{apiVersion: v1, kind: Event, metadata: {name: note-$I}, involvedObject: {namespace: $NS, name: a}}
---
{apiVersion: apps/v1, kind: ControllerRevision, metadata: {name: written-$I}, revision: 3, data: {a: b}}
---
{apiVersion: v1, kind: PodTemplate, metadata: {name: template-$I},
  template: {spec: {containers: [{name: c, image: i, ports: [{containerPort: 80, hostPort: 8080}]}]}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: bare-$I, labels: {app: bare}},
  spec: {$POD, topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway,
    labelSelector: {matchLabels: {a: b}}<<|, matchLabelKeys: [app]>>}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web-$I},
  spec: {replicas: <<1|2>>, selector: {matchLabels: {app: web-$I}},
    template: {metadata: {labels: {app: web-$I}}, spec: {$POD}}}}
---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db-$I},
  spec: {selector: {matchLabels: {app: db-$I}}, template: {metadata: {labels: {app: db-$I}}, spec: {$POD}}}}
---
{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent-$I},
  spec: {selector: {matchLabels: {app: agent-$I}}, template: {metadata: {labels: {app: agent-$I}}, spec: {$POD}}}}
---
{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: set-$I},
  spec: {selector: {matchLabels: {app: set-$I}}, template: {metadata: {labels: {app: set-$I}}, spec: {$POD}}}}
---
{apiVersion: v1, kind: ReplicationController, metadata: {name: old-$I},
  spec: {template: {metadata: {labels: {app: old-$I}}, spec: {$POD}}}}
---
{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web-$I},
  spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web-$I}, maxReplicas: 3}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: running-$I},
  spec: {template: {spec: {restartPolicy: Never, $POD}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: finished-$I},
  spec: {backoffLimit: 0, completionMode: <<Indexed|NonIndexed>>, completions: 1,
    template: {spec: {restartPolicy: Never, $POD}}}}
---
{apiVersion: batch/v1, kind: CronJob, metadata: {name: leap-day-$I},
  spec: {schedule: 0 0 29 2 *, suspend: <<true|false>>,
    jobTemplate: {spec: {template: {spec: {restartPolicy: Never, $POD}}}}}}
---
{apiVersion: example.com/v1, kind: Database, metadata: {name: db-$I},
  spec: {host: prod.example, sizes: [1, 2.5]}, status: {isInitialized: true, observedGeneration: 1}}
---
{apiVersion: example.com/v1, kind: Queue, metadata: {name: orders-$I},
  spec: {broker: prod.example}, status: <<{offset: 9007199254740993}|{conditions: [{type: Ready}]}>>}
---
# The limit on Deployments is below their number, as after it was lowered.
{apiVersion: v1, kind: ResourceQuota, metadata: {name: quota-$I},
  spec: {hard: {pods: "100", count/deployments.apps: "<<0|9>>"}}}
