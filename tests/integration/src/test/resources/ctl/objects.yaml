# The objects that each sequence of generated command lines starts with. The default namespace is "shop".
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: other}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: default}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: web, labels: {app: web, tier: front}}, data: {a: "1"}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: db, labels: {app: db, tier: back}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: web, namespace: other, labels: {app: web, tier: edge}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: web, labels: {app: web, tier: front}}, data: {a: MQ==}}
---
{apiVersion: example.com/v1, kind: Note, metadata: {name: web, labels: {app: web}}, spec: {text: hello}}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: web, labels: {app: web}}, provisioner: example.com/none}
---
{apiVersion: v1, kind: Service, metadata: {name: web, labels: {app: web}}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: db, labels: {app: db}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web, tier: front}}
spec: {nodeName: kn1, containers: [{name: main, image: nginx, ports: [{containerPort: 80}]}, {name: side, image: nginx}]}
status: {phase: Running}
---
apiVersion: v1
kind: Event
metadata: {name: web}
involvedObject: {apiVersion: v1, kind: Pod, name: web, namespace: shop}
type: Warning
reason: BackOff
message: Back-off restarting failed container
firstTimestamp: "2020-01-01T00:00:00Z"
lastTimestamp: "2020-01-01T00:00:00Z"
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: web, tier: front}, annotations: {deployment.kubernetes.io/revision: "2"}}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: main, image: "nginx:2", ports: [{containerPort: 53}, {containerPort: 53, protocol: UDP}, {containerPort: 80}]}]}
status:
  {observedGeneration: 1, replicas: 2, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 2, conditions: [{type: Available, status: "True"}]}
---
# An owner reference gets the UID of the workload above it.
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: web-1
  labels: {app: web, pod-template-hash: one}
  annotations: {deployment.kubernetes.io/revision: "1", kubernetes.io/change-cause: first}
  ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, controller: true}]
spec:
  selector: {matchLabels: {app: web, pod-template-hash: one}}
  template: {metadata: {labels: {app: web, pod-template-hash: one}}, spec: {containers: [{name: main, image: "nginx:1"}]}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: web-2
  labels: {app: web, pod-template-hash: two}
  annotations: {deployment.kubernetes.io/revision: "2"}
  ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, controller: true}]
spec:
  selector: {matchLabels: {app: web, pod-template-hash: two}}
  template:
    metadata: {labels: {app: web, pod-template-hash: two}}
    spec: {containers: [{name: main, image: "nginx:2", ports: [{containerPort: 53}, {containerPort: 53, protocol: UDP}, {containerPort: 80}]}]}
---
apiVersion: v1
kind: Pod
metadata: {name: cache, ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, controller: true}]}
spec: {nodeName: kn2, containers: [{name: main, image: redis}], volumes: [{name: data, emptyDir: {}}]}
status: {phase: Running}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: db, labels: {app: db, tier: back}}
spec:
  paused: true
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: main, image: postgres}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: web, labels: {app: web}}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: "redis:2"}]}}
status: {observedGeneration: 1, replicas: 1}
---
apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: web-1, labels: {app: web}, ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: web, controller: true}]}
revision: 1
data: {spec: {template: {$patch: replace, metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: "redis:1"}]}}}}
---
apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: web-2, labels: {app: web}, ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: web, controller: true}]}
revision: 2
data: {spec: {template: {$patch: replace, metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: "redis:2"}]}}}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: web, labels: {app: web}}
spec:
  selector: {matchLabels: {app: agent}}
  template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: main, image: agent}]}}
---
apiVersion: v1
kind: Pod
metadata: {name: agent, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: web, controller: true}]}
spec: {nodeName: kn2, containers: [{name: main, image: agent}]}
---
{apiVersion: v1, kind: Node, metadata: {name: kn2, labels: {app: web}}, spec: {taints: [{key: pool, value: web, effect: NoSchedule}]}}
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: join}
spec:
  signerName: example.com/none
  usages: [client auth]
  request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlHT01FSUNBUUF3RHpFTk1Bc0dBMVVFQXd3RWFtOXBiakFxTUFVR0F5dGxjQU1oQUErdjdFYXVTWE5raGVkUQpEUG9rU0MyU2dvditab3JNaEwxWWhSTmNzSFhNb0FBd0JRWURLMlZ3QTBFQVU4bldvV0txODA3TFVTSGtrdG5RCkRSMTg0cnVrYzVMYXpVRFU5OTFNRTJBT0cwVDB2czFtV2xrajRpSXYrNi82SWZ1b2xjaG44RVgzWlgraHEzS1kKREE9PQotLS0tLUVORCBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0K
