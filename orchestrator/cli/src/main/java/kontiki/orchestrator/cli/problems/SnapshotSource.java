package kontiki.orchestrator.cli.problems;

import java.util.List;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.objects.settings.SettingChecker;

/**
 * A list that the checks read.
 *
 * @param kind the {@link ObjectName#type} of its objects
 * @param subject what goes unchecked without it
 * @param metadataOnly whether it is enough to know which objects exist or are being deleted
 */
record SnapshotSource(
    String kind,
    String root,
    String plural,
    String fieldSelector,
    String subject,
    boolean metadataOnly) {
  private static final String CORE = "/api/v1";
  private static final String APPS = "/apis/apps/v1";
  private static final String NETWORKING = "/apis/networking.k8s.io/v1";
  private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1";
  private static final String ADMISSION = "/apis/admissionregistration.k8s.io/v1";

  static final SnapshotSource PODS = of("Pod", CORE, "pods");
  static final SnapshotSource COMPONENTS =
      of("ComponentStatus", CORE, "componentstatuses").select("", "datastore health");
  static final SnapshotSource CRDS =
      metadata(
          "CustomResourceDefinition", "/apis/apiextensions.k8s.io/v1", "customresourcedefinitions");
  static final SnapshotSource TLS_SECRETS =
      of("Secret", CORE, "secrets").select("type=kubernetes.io/tls", "secrets");
  static final SnapshotSource NODE_EVENTS =
      of("Event", CORE, "events")
          .in("default")
          .select("type=Warning,involvedObject.kind=Node", "node events");

  static final List<SnapshotSource> NAMESPACED =
      List.of(
          PODS,
          of("Event", CORE, "events").select("type=Warning", "events"),
          of("Deployment", APPS, "deployments"),
          of("ReplicaSet", APPS, "replicasets"),
          of("StatefulSet", APPS, "statefulsets"),
          of("DaemonSet", APPS, "daemonsets"),
          of("ReplicationController", CORE, "replicationcontrollers"),
          of("Job", "/apis/batch/v1", "jobs"),
          of("CronJob", "/apis/batch/v1", "cronjobs"),
          of("HorizontalPodAutoscaler", "/apis/autoscaling/v2", "horizontalpodautoscalers"),
          of("PodDisruptionBudget", "/apis/policy/v1", "poddisruptionbudgets"),
          of("PersistentVolumeClaim", CORE, "persistentvolumeclaims"),
          of("ResourceQuota", CORE, "resourcequotas"),
          of("Service", CORE, "services"),
          of("Ingress", NETWORKING, "ingresses"),
          of("NetworkPolicy", NETWORKING, "networkpolicies"),
          of("RoleBinding", RBAC, "rolebindings"),
          of("Role", RBAC, "roles"),
          metadata("EndpointSlice", "/apis/discovery.k8s.io/v1", "endpointslices"),
          metadata("ServiceAccount", CORE, "serviceaccounts"),
          metadata("ConfigMap", CORE, "configmaps"),
          metadata("Secret", CORE, "secrets"));

  /** These also explain the problems of a namespace. */
  static final List<SnapshotSource> CONTEXT =
      List.of(
          of("Node", CORE, "nodes"),
          of("Namespace", CORE, "namespaces"),
          of("StorageClass", "/apis/storage.k8s.io/v1", "storageclasses"),
          of("IngressClass", NETWORKING, "ingressclasses"),
          metadata("ClusterRole", RBAC, "clusterroles"),
          of("MutatingWebhookConfiguration", ADMISSION, "mutatingwebhookconfigurations"),
          of("ValidatingWebhookConfiguration", ADMISSION, "validatingwebhookconfigurations"));

  static final SnapshotSource LIMIT_RANGES = of("LimitRange", CORE, "limitranges");
  static final SnapshotSource VOLUMES = of("PersistentVolume", CORE, "persistentvolumes");
  static final SnapshotSource BACKUP_STATUS =
      of("ConfigMap", CORE, "configmaps")
          .in("kube-system")
          .select("metadata.name=kontiki-backups", "backups");

  static final List<SnapshotSource> CLUSTER =
      List.of(
          VOLUMES,
          of("APIService", "/apis/apiregistration.k8s.io/v1", "apiservices"),
          of(
              "CertificateSigningRequest",
              "/apis/certificates.k8s.io/v1",
              "certificatesigningrequests"),
          of("ClusterRoleBinding", RBAC, "clusterrolebindings"),
          of("Lease", "/apis/coordination.k8s.io/v1", "leases")
              .in("kube-system")
              .select("", "leader leases"),
          BACKUP_STATUS,
          CRDS,
          COMPONENTS);

  /** The ConfigMaps that have settings, and what decides whether nodes serve DNS. */
  static List<SnapshotSource> settings() {
    Stream<SnapshotSource> configMaps =
        SettingChecker.CONFIG_MAPS.stream()
            .map(name ->
                of("ConfigMap", CORE, "configmaps").select("metadata.name=" + name, "settings"));
    SnapshotSource slices =
        of("EndpointSlice", "/apis/discovery.k8s.io/v1", "endpointslices")
            .select("metadata.namespace=" + SettingChecker.NAMESPACE, "settings");
    return Stream.concat(configMaps, Stream.of(slices))
        .map(source -> source.in(SettingChecker.NAMESPACE))
        .toList();
  }

  static SnapshotSource of(String kind, String root, String plural) {
    return new SnapshotSource(kind, root, plural, "", plural, false);
  }

  private static SnapshotSource metadata(String kind, String root, String plural) {
    return new SnapshotSource(kind, root, plural, "", plural, true);
  }

  /** Returns a source of whole objects. */
  SnapshotSource select(String selector, String newSubject) {
    return new SnapshotSource(kind, root, plural, selector, newSubject, false);
  }

  SnapshotSource where(String selector) {
    return new SnapshotSource(kind, root, plural, selector, subject, metadataOnly);
  }

  /** An empty namespace means all namespaces. */
  SnapshotSource in(String namespace) {
    return namespace.isEmpty()
        ? this
        : new SnapshotSource(
            kind,
            root + "/namespaces/" + ApiRequest.escape(namespace),
            plural,
            fieldSelector,
            subject,
            metadataOnly);
  }

  boolean isCustom() {
    return kind.contains(".");
  }
}
