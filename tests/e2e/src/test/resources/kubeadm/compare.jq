# Compares two lists of all objects, from before and after a migration. Objects must be identical, including their resource
# version and managed fields, except for the fields below, which a running control plane or kubelet maintains.
def id: "\(.kind) \(.metadata.namespace // "")/\(.metadata.name)";
def bookkeeping: .metadata | .resourceVersion, .managedFields;
def stable:
  if .kind == "Lease" then del(bookkeeping, .spec)
  elif .kind == "Event" then del(bookkeeping, .count, .lastTimestamp)
  elif .kind == "Node" then
    del(bookkeeping, .status.conditions[].lastHeartbeatTime, .status.images, .metadata.annotations["kontiki.io/certificates"])
  elif .kind == "CustomResourceDefinition" then del(bookkeeping, .status.observedGeneration)
  # The controllers of Kubernetes 1.34 do not count terminating pods yet.
  elif .kind == "Deployment" or .kind == "ReplicaSet" then del(bookkeeping, (.status.terminatingReplicas | select(. == 0)))
  # Kubernetes 1.34 does not default maxUnavailable, and does not set the PVC condition Unused.
  elif .kind == "StatefulSet" then del(.spec.updateStrategy.rollingUpdate.maxUnavailable | select(. == 1))
  elif .kind == "PersistentVolumeClaim" then
    del(bookkeeping, (.status.conditions | select(. != null and map([.type, .status]) == [["Unused", "False"]])))
  elif .kind == "Endpoints" then del(bookkeeping) | .subsets[]?.addresses |= sort_by(.ip)
  elif id == "EndpointSlice default/kubernetes" then del(bookkeeping, .metadata.generation)
  elif id | test("^ConfigMap kube-.*/(cluster-info|kubeadm-config|extension-apiserver-authentication)$") then
    del(bookkeeping, .data, .metadata.annotations["kontiki.io/published-entries"]) | del(.metadata.annotations | select(length == 0))
  elif id | test("^ClusterRole /(system:.*|admin|edit|view)$") then del(bookkeeping, .rules)
  elif id | test("Role.*/kubeadm:") then del(bookkeeping)
  else . end;
def version: .metadata.resourceVersion | tonumber;
def fields: [values | stable | tostream | select(length == 2)];
def describe: "\(.[0] | id): \(map(fields) | (.[0] - .[1]) + (.[1] - .[0]) | map(.[0] | join(".")) | unique[:5] | join(", "))";

(.[1].items | INDEX(.apiVersion + id)) as $after
# The Helm release was upgraded meanwhile. Events are listed in two groups.
| [.[0].items[] | select(.metadata.namespace != "release" and .apiVersion != "events.k8s.io/v1") | [., $after[.apiVersion + id]]]
| map(select(.[1] == null or (.[0] | stable) != (.[1] | stable) or (.[0] | version) > (.[1] | version)) | describe) as $different
| if $different != [] or length < 300 then error("of \(length) objects, these differ: \($different)")
  else "\(length) objects are equal; \(map(select(.[0] == .[1])) | length) are identical" end
