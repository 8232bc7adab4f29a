# The smallest valid object of each kind that needs more than a name.
Pod: &pod
  metadata: {labels: {app: a}}
  spec:
    terminationGracePeriodSeconds: 1
    containers: [{name: c, image: kontiki/kubia}]
ReplicationController: {spec: {template: *pod}}
ReplicaSet: &workload {spec: {selector: {matchLabels: {app: a}}, template: *pod}}
Deployment: *workload
DaemonSet: *workload
StatefulSet: *workload
Job: &job {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: kontiki/kubia, command: [echo, done]}]}}}}
CronJob: {spec: {schedule: "* * * * *", jobTemplate: *job}}
Service: {spec: {selector: {app: a}, ports: [{name: p, port: 80}]}}
PersistentVolumeClaim: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
HorizontalPodAutoscaler: {spec: {maxReplicas: 1, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}}}
NetworkPolicy: {spec: {podSelector: {}}}
Ingress: {spec: {rules: [{host: a.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: a, port: {number: 80}}}}]}}]}}
events.k8s.io/v1/Event:
  {regarding: {namespace: hostile}, eventTime: "2026-01-01T00:00:00.000000Z", type: Warning, reason: A, action: A,
   reportingController: a.example/a, reportingInstance: a}
Event: {involvedObject: {namespace: hostile}, type: Warning}
