package kontiki.orchestrator.compose.translate;

import kontiki.orchestrator.api.tree.JsonObject;

/** The kinds of a project's objects. */
public enum ObjectKind {
  PVC("v1", "PersistentVolumeClaim", "persistentvolumeclaims"),
  SECRET("v1", "Secret", "secrets"),
  CONFIG_MAP("v1", "ConfigMap", "configmaps"),
  NETWORK_POLICY("networking.k8s.io/v1", "NetworkPolicy", "networkpolicies"),
  SERVICE("v1", "Service", "services"),
  DEPLOYMENT("apps/v1", "Deployment", "deployments"),
  REPLICA_SET("apps/v1", "ReplicaSet", "replicasets"),
  STATEFUL_SET("apps/v1", "StatefulSet", "statefulsets"),
  DAEMON_SET("apps/v1", "DaemonSet", "daemonsets"),
  JOB("batch/v1", "Job", "jobs"),
  POD("v1", "Pod", "pods");

  private final String apiVersion;
  private final String kind;
  private final String plural;

  ObjectKind(String apiVersion, String kind, String plural) {
    this.apiVersion = apiVersion;
    this.kind = kind;
    this.plural = plural;
  }

  /** Returns the URL path of the collection in a namespace, or in all if it is empty. */
  public String path(String namespace) {
    return (apiVersion.equals("v1") ? "/api/" : "/apis/")
        + apiVersion
        + (namespace.isEmpty() ? "" : "/namespaces/" + namespace)
        + "/"
        + plural;
  }

  /** Returns whether this is a workload whose pods are stopped by scaling it to zero. */
  public boolean isScaled() {
    return this == DEPLOYMENT || this == STATEFUL_SET;
  }

  public JsonObject newObject() {
    return JsonObject.of("apiVersion", apiVersion, "kind", kind);
  }

  @Override
  public String toString() {
    return kind;
  }
}
