package kontiki.orchestrator.federation.api;

import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;

/** The kinds that federation itself reads and writes. */
public enum ApiKind {
  MANIFEST_SET(FederationNames.GROUP, "v1alpha1", "ManifestSet", false),
  CLUSTER_PROFILE("multicluster.x-k8s.io", "v1alpha1", "ClusterProfile", true),
  WORK("multicluster.x-k8s.io", "v1alpha1", "Work", true),
  APPLIED_WORK("multicluster.x-k8s.io", "v1alpha1", "AppliedWork", false),
  SERVICE_EXPORT("multicluster.x-k8s.io", "v1beta1", "ServiceExport", true),
  SERVICE_IMPORT("multicluster.x-k8s.io", "v1beta1", "ServiceImport", true),
  SERVICE_REPORT(FederationNames.GROUP, "v1alpha1", "ServiceReport", true),
  SERVICE("", "v1", "Service", true),
  ENDPOINT_SLICE("discovery.k8s.io", "v1", "EndpointSlice", true),
  CONFIG_MAP("", "v1", "ConfigMap", true),
  CRD("apiextensions.k8s.io", "v1", "CustomResourceDefinition", false),
  CSR("certificates.k8s.io", "v1", "CertificateSigningRequest", false),
  CONTROLLER_REVISION("apps", "v1", "ControllerRevision", true),
  HPA("autoscaling", "v2", "HorizontalPodAutoscaler", true),
  JOB("batch", "v1", "Job", true),
  STATEFUL_SET("apps", "v1", "StatefulSet", true),
  LEASE("coordination.k8s.io", "v1", "Lease", true),
  NAMESPACE("", "v1", "Namespace", false),
  SECRET("", "v1", "Secret", true),
  SERVICE_ACCOUNT("", "v1", "ServiceAccount", true),
  ROLE("rbac.authorization.k8s.io", "v1", "Role", true),
  ROLE_BINDING("rbac.authorization.k8s.io", "v1", "RoleBinding", true),
  CLUSTER_ROLE("rbac.authorization.k8s.io", "v1", "ClusterRole", false),
  CLUSTER_ROLE_BINDING("rbac.authorization.k8s.io", "v1", "ClusterRoleBinding", false);

  private final ResourceDiscovery.Resource resource;

  ApiKind(String group, String version, String kind, boolean namespaced) {
    String singular = kind.toLowerCase(Locale.ROOT);
    resource =
        new ResourceDiscovery.Resource(
            group,
            version,
            kind,
            singular + "s",
            singular,
            List.of(),
            namespaced,
            List.of(),
            List.of(),
            List.of());
  }

  public ResourceDiscovery.Resource resource() {
    return resource;
  }

  /** Returns an object's path. The namespace is empty for a cluster-scoped kind. */
  public String path(String namespace, String name) {
    return resource.path(namespace, name);
  }

  public JsonObject newObject(String namespace, String name) {
    JsonObject object = resource.newObject(name);
    if (resource.namespaced()) {
      object.ensureObject("metadata").put("namespace", namespace);
    }
    return object;
  }
}
