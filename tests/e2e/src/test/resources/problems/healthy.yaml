ok-web:
  objects: [{kind: Deployment}, {kind: Service}, {kind: Ingress, spec: {tls: [{secretName: tls, hosts: [ok-web.test]}]}}]
  then: certificate ok-web.test 90
ok-gateway:
  objects: [{kind: Pod}, {kind: Service, spec: {ports: [{port: 80, targetPort: http}]}}, {kind: Gateway}, {kind: HTTPRoute}]
ok-rollout:
  objects: [{kind: Deployment, spec: {progressDeadlineSeconds: 4000}}, {kind: Service}]
  then: |
    k wait --for=condition=Available deployment/app --timeout=300s
    k set env deployment/app VERSION=2
    k patch deployment app -p '{"spec": {"minReadySeconds": 3000}}'
ok-scaled-to-zero:
  objects: [{kind: Deployment, spec: {replicas: 0}}, {kind: Service}, {kind: Ingress}, {kind: HorizontalPodAutoscaler}]
ok-slow-start:
  objects: [{kind: Deployment, spec: {progressDeadlineSeconds: 4000}, script: sleep 9999, container: {startupProbe: {tcpSocket: {port: 8080}, failureThreshold: 300}}}, {kind: Service}]
ok-late-readiness:
  objects: [{kind: Pod, script: "sleep 20; exec httpd -f -p 8080", container: {readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 3}}}]
ok-init-and-sidecar:
  objects:
  - kind: Pod
    pod:
      initContainers:
      - {name: init, image: kontiki/kubia, imagePullPolicy: Never, command: [sleep, "15"]}
      - {name: sidecar, image: kontiki/kubia, imagePullPolicy: Never, command: [sleep, "9999"], restartPolicy: Always}
ok-finished-job:
  objects: [{kind: Job, script: "true"}]
ok-running-job:
  objects: [{kind: Job}]
ok-suspended-job:
  objects: [{kind: Job, spec: {suspend: true}}]
ok-cron-job:
  objects: [{kind: CronJob, spec: {schedule: "* * * * *"}, script: "true"}]
ok-suspended-cron-job:
  objects: [{kind: CronJob, spec: {schedule: "* * * * *", suspend: true}}]
ok-optional-references:
  objects: [{kind: Deployment, volume: {secret: {secretName: extra, optional: true}}, container: {envFrom: [{configMapRef: {name: extra, optional: true}}]}}]
ok-unused-pvc:
  objects: [{kind: PersistentVolumeClaim}]
ok-stateful-set:
  objects:
  - {kind: Service, spec: {clusterIP: None}}
  - kind: StatefulSet
    spec: {serviceName: app, volumeClaimTemplates: [{metadata: {name: data, labels: {velero.io/exclude-from-backup: 'true'}}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}]}
ok-daemon-set:
  objects: [{kind: DaemonSet, pod: {nodeSelector: {kubernetes.io/os: linux}}}]
ok-autoscaler:
  objects:
  - {kind: Deployment, container: {resources: {requests: {cpu: 100m}}}}
  - {kind: HorizontalPodAutoscaler}
  - {kind: PodDisruptionBudget, spec: {maxUnavailable: 1, selector: {matchLabels: {app: app}}}}
ok-policies:
  objects:
  - {kind: Pod, container: {ports: []}}
  - {kind: Service}
  - {kind: NetworkPolicy, name: deny, spec: {podSelector: {}, policyTypes: [Ingress, Egress]}}
  - {kind: NetworkPolicy, spec: {podSelector: {}, ingress: [{from: [{namespaceSelector: {}}], ports: [{port: 8080}]}]}}
ok-full-quota:
  first: [{kind: ResourceQuota, spec: {hard: {pods: "1"}}}]
  objects: [{kind: Deployment}]
ok-external-name:
  objects: [{kind: Service, spec: {type: ExternalName, selector: null, externalName: db.example.test}}]
ok-custom-resource:
  objects: [{kind: Database, status: {conditions: [{type: Ready, status: "True"}, {type: Degraded, status: "False"}, {type: Progressing, status: "False"}]}}]
ok-slow-shutdown:
  objects: [{kind: Pod, script: "trap '' TERM; sleep 9999", pod: {terminationGracePeriodSeconds: 3000}}]
  then: k wait --for=condition=Ready pod/app --timeout=300s; k delete pod app --wait=false
ok-windows-add-on:
  objects: [{kind: DaemonSet, pod: {nodeSelector: {kubernetes.io/os: windows}}}]
ok-default-deny:
  objects: [{kind: NetworkPolicy, spec: {podSelector: {}, policyTypes: [Ingress, Egress]}}]
ok-undeclared-port:
  objects: [{kind: Pod, container: {ports: [{containerPort: 9090}]}}, {kind: Service}]
ok-accepted-standby:
  objects:
  - kind: Deployment
    metadata: {annotations: {kontiki.io/accepted-problems: KubePodNotReady}}
    spec: {progressDeadlineSeconds: 4000}
    container: {readinessProbe: {httpGet: {port: 8080, path: /cgi-bin/leader}, periodSeconds: 20}}
    script: "mkdir /empty; exec httpd -f -p 8080 -h /empty"
ok-other-key-changed:
  objects:
  - {kind: ConfigMap, data: {a: used, b: old}}
  - {kind: ConfigMap, name: all, data: {C: old}}
  - kind: Pod
    container: {envFrom: [{configMapRef: {name: all}}], env: [{name: A, valueFrom: {configMapKeyRef: {name: app, key: a}}}, {name: C, value: own}]}
  then: |
    k wait --for=condition=Ready pod/app --timeout=300s
    k patch configmap app -p '{"data": {"b": "new"}}'
    k patch configmap all -p '{"data": {"C": "new"}}'
ok-search-domains:
  objects: [{kind: Pod, script: "while :; do nc -w 1 kubernetes.default 443; sleep 10; done"}]
