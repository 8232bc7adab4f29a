# The objects of MonitoringTest. The label "stage" says when each is created.
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, labels: {stage: healthy}}
spec:
  replicas: 2
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      containers:
      - name: shop
        image: kontiki/kubia
        readinessProbe: {tcpSocket: {port: 8080}}
        resources: {requests: {cpu: 10m, memory: 16Mi}, limits: {cpu: 1, memory: 64Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: shop, labels: {stage: healthy}}
spec: {selector: {app: shop}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: shop, labels: {stage: healthy}}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  minReplicas: 2
  maxReplicas: 3
  metrics: [{type: Resource, resource: {name: memory, target: {type: AverageValue, averageValue: 1Gi}}}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: shop, labels: {stage: healthy}}
spec: {minAvailable: 1, selector: {matchLabels: {app: shop}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ledger, labels: {stage: healthy}}
spec:
  selector: {matchLabels: {app: ledger}}
  template:
    metadata: {labels: {app: ledger}}
    spec:
      containers:
      - name: ledger
        image: kontiki/kubia
        command: [sh, -c, 'dd if=/dev/zero of=/data/file bs=4k count=16 conv=fsync; exec sleep 3600']
        volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
  # The volume reports the free space of the host's disk, which may be nearly full.
  - metadata: {name: data, labels: {excluded-from-alerts: "true"}}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, labels: {stage: healthy}}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec: {containers: [{name: agent, image: kontiki/kubia}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: lookup, labels: {stage: healthy}}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - {name: lookup, image: kontiki/kubia, command: [sh, -c, 'until nslookup -type=a shop.default.svc.cluster.local; do sleep 1; done']}
---
apiVersion: v1
kind: Namespace
metadata: {name: faults, labels: {stage: faults}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: faults, namespace: faults, labels: {stage: faults}}
---
apiVersion: v1
kind: Pod
metadata: {name: crashing, namespace: faults, labels: {stage: faults}}
spec: {serviceAccountName: faults, containers: [{name: main, image: kontiki/kubia, command: [sh, -c, 'exit 1']}]}
---
apiVersion: v1
kind: Pod
metadata: {name: unready, namespace: faults, labels: {stage: faults}}
spec: {serviceAccountName: faults, containers: [{name: main, image: kontiki/kubia, readinessProbe: {tcpSocket: {port: 1}}}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: failing, namespace: faults, labels: {stage: faults}}
spec:
  backoffLimit: 0
  template:
    spec: {restartPolicy: Never, containers: [{name: main, image: kontiki/kubia, command: [sh, -c, 'exit 1']}]}
---
# The ConfigMap kube-root-ca.crt uses the whole quota.
apiVersion: v1
kind: ResourceQuota
metadata: {name: full, namespace: faults, labels: {stage: faults}}
spec: {hard: {configmaps: 1}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: rejected, namespace: faults, labels: {stage: faults}}
spec:
  selector: {matchLabels: {app: rejected}}
  template:
    metadata: {labels: {app: rejected}}
    spec: {serviceAccountName: missing, containers: [{name: main, image: kontiki/kubia}]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: failing, labels: {stage: webhook}}
webhooks:
- name: failing.kontiki.invalid
  admissionReviewVersions: [v1]
  sideEffects: None
  failurePolicy: Fail
  clientConfig: {service: {namespace: faults, name: missing}}
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [podtemplates]}]
