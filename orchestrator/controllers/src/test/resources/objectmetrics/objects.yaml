---
apiVersion: v1
kind: Node
metadata: {name: n1, labels: {node-role.kubernetes.io/control-plane: "", zone: a}}
spec: {unschedulable: true, podCIDR: 10.244.0.0/24, taints: [{key: dedicated, value: db, effect: NoSchedule}]}
status:
  addresses: [{type: Hostname, address: n1}, {type: InternalIP, address: 10.0.0.1}]
  nodeInfo: {kernelVersion: "6.1", osImage: Debian, kubeletVersion: v1.34.0, containerRuntimeVersion: "containerd://2", systemUUID: u1}
  capacity: {cpu: "4", memory: 8Gi, pods: "110", hugepages-2Mi: 4Mi, example.com/gpu: "2", unknown: "1"}
  allocatable: {cpu: 3500m, ephemeral-storage: 1G}
  conditions: [{type: Ready, status: Unknown}]
---
{apiVersion: v1, kind: Namespace, metadata: {name: shop}, status: {phase: Active}}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: q, namespace: shop}
status: {hard: {requests.cpu: "2", pods: "3"}, used: {requests.cpu: 250m, pods: "1"}}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: pv}, spec: {capacity: {storage: 2Gi}}, status: {phase: Released}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: shop, labels: {excluded-from-alerts: "true", app: web}}
spec: {accessModes: [ReadOnlyMany], storageClassName: local, volumeName: pv, volumeMode: Block, resources: {requests: {storage: 1Gi}}}
status: {phase: Bound}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec: {replicas: 9, paused: true}
status:
  {observedGeneration: 2, replicas: 8, readyReplicas: 7, availableReplicas: 6, unavailableReplicas: 3, updatedReplicas: 4,
   conditions: [{type: Progressing, status: "False", reason: ProgressDeadlineExceeded}, {type: Custom, status: "True", reason: Any}]}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web-1, namespace: shop, ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: d, controller: true}]}
spec: {replicas: 2}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: shop}
spec: {replicas: 6}
status: {observedGeneration: 2, replicas: 5, readyReplicas: 4, updatedReplicas: 3, currentRevision: db-1, updateRevision: db-2}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, namespace: shop}
status: {observedGeneration: 2, desiredNumberScheduled: 8, currentNumberScheduled: 7, numberMisscheduled: 3, updatedNumberScheduled: 4, numberReady: 6, numberAvailable: 5}
---
apiVersion: batch/v1
kind: Job
metadata: {name: report, namespace: shop}
status:
  {active: 2, succeeded: 3, startTime: "2026-01-01T00:00:10Z", completionTime: "2026-01-01T00:00:20Z",
   conditions: [{type: Failed, status: "True"}, {type: Complete, status: "False"}]}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly, namespace: shop}
spec: {suspend: true}
status: {active: [{name: report}], lastScheduleTime: "2026-01-01T00:00:30Z", lastSuccessfulTime: "2026-01-01T00:00:40Z"}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: shop}
spec: {minReplicas: 2, maxReplicas: 9}
status: {currentReplicas: 3, desiredReplicas: 4}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, namespace: shop}
status: {currentHealthy: 5, desiredHealthy: 3, expectedPods: 6, disruptionsAllowed: 2}
---
apiVersion: v1
kind: Pod
metadata:
  name: web-1-a
  namespace: shop
  ownerReferences:
    - {apiVersion: apps/v1, kind: ReplicaSet, name: web-1, uid: r, controller: true}
    - {apiVersion: v1, kind: Odd, name: "a\"b\\c\nd", uid: o1}
    - {apiVersion: v1, kind: Odd, name: "a\"b\\c\nd", uid: o2}
spec:
  nodeName: n1
  priorityClassName: high
  containers: [{name: app, resources: {requests: {cpu: 250m, memory: 64Mi}, limits: {memory: 1e9}}}, {name: side}]
status:
  {phase: Running, hostIP: 10.0.0.1, podIP: 10.244.0.5, reason: Custom, conditions: [{type: Ready, status: "False"}],
   initContainerStatuses: [{name: init, state: {waiting: {reason: ErrImagePull}}}],
   containerStatuses: [
     {name: app, restartCount: 4, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {reason: OOMKilled}}},
     {name: side, ready: true, state: {terminated: {reason: Completed}}}]}
---
apiVersion: v1
kind: Pod
metadata: {name: gated, namespace: shop}
spec: {hostNetwork: true, containers: [{name: app}]}
status: {phase: Pending, conditions: [{type: PodScheduled, status: "False", reason: SchedulingGated}]}
