package kontiki.integration.controllers;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;

/** A kind of object that stories use and that both sides are compared on. */
record Kind(String name, String apiVersion, String plural, boolean isNamespaced) {
  static final List<Kind> ALL =
      List.of(
          new Kind("Namespace", "v1", "namespaces", false),
          new Kind("Node", "v1", "nodes", false),
          new Kind("Pod", "v1", "pods", true),
          new Kind("ReplicationController", "v1", "replicationcontrollers", true),
          new Kind("Service", "v1", "services", true),
          new Kind("Endpoints", "v1", "endpoints", true),
          new Kind("ConfigMap", "v1", "configmaps", true),
          new Kind("Secret", "v1", "secrets", true),
          new Kind("ServiceAccount", "v1", "serviceaccounts", true),
          new Kind("ResourceQuota", "v1", "resourcequotas", true),
          new Kind("PersistentVolume", "v1", "persistentvolumes", false),
          new Kind("PersistentVolumeClaim", "v1", "persistentvolumeclaims", true),
          new Kind("Event", "v1", "events", true),
          new Kind("Deployment", "apps/v1", "deployments", true),
          new Kind("ReplicaSet", "apps/v1", "replicasets", true),
          new Kind("StatefulSet", "apps/v1", "statefulsets", true),
          new Kind("DaemonSet", "apps/v1", "daemonsets", true),
          new Kind("ControllerRevision", "apps/v1", "controllerrevisions", true),
          new Kind("Job", "batch/v1", "jobs", true),
          new Kind("CronJob", "batch/v1", "cronjobs", true),
          new Kind("HorizontalPodAutoscaler", "autoscaling/v2", "horizontalpodautoscalers", true),
          new Kind("PodDisruptionBudget", "policy/v1", "poddisruptionbudgets", true),
          new Kind("EndpointSlice", "discovery.k8s.io/v1", "endpointslices", true),
          new Kind("StorageClass", "storage.k8s.io/v1", "storageclasses", false),
          new Kind("VolumeAttachment", "storage.k8s.io/v1", "volumeattachments", false),
          new Kind("VolumeAttributesClass", "storage.k8s.io/v1", "volumeattributesclasses", false),
          new Kind(
              "CertificateSigningRequest",
              "certificates.k8s.io/v1",
              "certificatesigningrequests",
              false),
          new Kind("ClusterRole", "rbac.authorization.k8s.io/v1", "clusterroles", false),
          new Kind("ResourceClaim", "resource.k8s.io/v1", "resourceclaims", true),
          new Kind("ResourceClaimTemplate", "resource.k8s.io/v1", "resourceclaimtemplates", true),
          new Kind("ResourceSlice", "resource.k8s.io/v1", "resourceslices", false),
          new Kind("DeviceClass", "resource.k8s.io/v1", "deviceclasses", false),
          new Kind("ServiceCIDR", "networking.k8s.io/v1", "servicecidrs", false),
          new Kind("Widget", "example.com/v1", "widgets", true),
          new Kind("ExternalMetricValue", "external.metrics.k8s.io/v1beta1", "queue", true));

  static Kind named(String name) {
    return ALL.stream()
        .filter(kind -> kind.name.equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown kind " + name));
  }

  /** An empty namespace stands for all. */
  String path(String namespace) {
    return (apiVersion.contains("/") ? "/apis/" : "/api/")
        + apiVersion
        + (isNamespaced && !namespace.isEmpty() ? "/namespaces/" + namespace : "")
        + "/"
        + plural;
  }

  static String path(JsonObject object) {
    return named(object.stringOrEmpty("kind")).path(object.stringOrEmpty("metadata", "namespace"))
        + "/"
        + object.stringOrEmpty("metadata", "name");
  }
}
