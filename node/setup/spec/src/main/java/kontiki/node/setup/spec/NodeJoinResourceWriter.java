package kontiki.node.setup.spec;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.PatchType;
import kontiki.orchestrator.controllers.bootstrap.ClusterInfo;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/**
 * Creates the ConfigMaps and RBAC objects that let nodes join, like {@code kubeadm init phase
 * bootstrap-token}. They define what a joining node may read and which certificates it may request.
 * Idempotent.
 */
public record NodeJoinResourceWriter(ApiClient api) {
  /** The default group of clients that authenticate with a bootstrap token. */
  public static final String BOOTSTRAP_GROUP = "system:bootstrappers:kubeadm:default-node-token";

  /** The Secret with the certificates and keys that additional control planes need. */
  public static final String CERTS_SECRET = "kubeadm-certs";

  private static final String NODES_GROUP = "system:nodes";
  private static final String NODE_PROXIER = "kontiki:node-proxier";
  private static final String RBAC = "rbac.authorization.k8s.io";
  private static final String CSR_ROLE_PREFIX =
      "system:certificates.k8s.io:certificatesigningrequests:";

  /** Creates or updates all the objects. */
  public void write(NetworkSpec network, ExternalTrafficSettings ingress, PkiDirectory pki)
      throws IOException {
    String kubeletClientCa = Files.readString(pki.caCertificate(CertificateSet.API_SERVER_NODE));
    String nodeCa = Files.readString(pki.caCertificate(CertificateSet.NODE));
    applyConfigMap(
        KubeadmConfigMap.NAMESPACE,
        KubeadmConfigMap.NAME,
        KubeadmConfigMap.of(network, ingress, kubeletClientCa, nodeCa).data());
    allowConfigMapRead(
        KubeadmConfigMap.NAMESPACE,
        "kubeadm:nodes-kubeadm-config",
        KubeadmConfigMap.NAME,
        List.of(group(BOOTSTRAP_GROUP), group(NODES_GROUP)));

    applyConfigMap(
        KubeadmConfigMap.NAMESPACE, KubeletConfigMap.NAME, KubeletConfigMap.data(network));
    allowConfigMapRead(
        KubeadmConfigMap.NAMESPACE,
        "kubeadm:kubelet-config",
        KubeletConfigMap.NAME,
        List.of(group(BOOTSTRAP_GROUP), group(NODES_GROUP)));
    // Joining nodes request a client certificate. Existing nodes renew it and request a serving
    // certificate.
    bindClusterRole(
        "kubeadm:kubelet-bootstrap", "system:node-bootstrapper", group(BOOTSTRAP_GROUP));
    // An operator deletes this binding to approve nodes manually, so it is written only until a
    // later one exists.
    if (api.resource(ClusterRoleBinding.class).find(NODE_PROXIER).isEmpty()) {
      bindClusterRole(
          "kubeadm:node-autoapprove-bootstrap",
          CSR_ROLE_PREFIX + "nodeclient",
          group(BOOTSTRAP_GROUP));
    }
    bindClusterRole(
        "kubeadm:node-autoapprove-certificate-rotation",
        CSR_ROLE_PREFIX + "selfnodeclient",
        group(NODES_GROUP));
    applyRole(
        "ClusterRole",
        "",
        CSR_ROLE_PREFIX + "selfnodeserver",
        rule("certificates.k8s.io", "certificatesigningrequests/selfnodeserver", "", "create"));
    bindClusterRole(
        "kontiki:node-autoapprove-serving", CSR_ROLE_PREFIX + "selfnodeserver", group(NODES_GROUP));
    bindClusterRole(
        "kontiki:kubelet-serving-approver",
        "system:certificates.k8s.io:kubelet-serving-approver",
        subject("User", "system:kube-controller-manager"));
    // A node's proxy uses the node's identity, and also enforces NetworkPolicies.
    bindClusterRole(NODE_PROXIER, "system:node-proxier", group(NODES_GROUP));
    bindClusterRole(
        "kontiki:node-network-policies", "kontiki:network-policies", group(NODES_GROUP));

    applyConfigMap(
        ClusterInfo.NAMESPACE,
        ClusterInfo.NAME,
        JsonObject.of(ClusterInfo.KUBECONFIG, clusterInfoKubeconfig(network, pki)));
    allowConfigMapRead(
        ClusterInfo.NAMESPACE,
        "kubeadm:bootstrap-signer-clusterinfo",
        ClusterInfo.NAME,
        List.of(subject("User", "system:anonymous")));
  }

  /**
   * Uploads the certificates for additional control planes and lets bootstrap tokens read them. The
   * data is encrypted, so it is useless without the certificate key, which the administrator passes
   * out of band.
   *
   * @param owner the Secret of a bootstrap token; the uploaded Secret is garbage-collected with it
   */
  public void uploadCertificates(Map<String, String> encrypted, Secret owner) {
    JsonObject data = JsonObject.of();
    encrypted.forEach(data::put);
    JsonObject reference =
        JsonObject.of(
            "apiVersion",
            "v1",
            "kind",
            "Secret",
            "name",
            owner.getMetadata().getName(),
            "uid",
            owner.getMetadata().getUid());
    String namespace = KubeadmConfigMap.NAMESPACE;
    apply(
        "/api/v1/namespaces/" + namespace + "/secrets/",
        JsonObject.of(
            "apiVersion",
            "v1",
            "kind",
            "Secret",
            "metadata",
            JsonObject.of(
                "name",
                CERTS_SECRET,
                "namespace",
                namespace,
                "ownerReferences",
                JsonArray.of(reference)),
            "data",
            data));
    String role = "kubeadm:kubeadm-certs";
    applyRole("Role", namespace, role, rule("", "secrets", CERTS_SECRET, "get"));
    applyBinding("RoleBinding", namespace, role, "Role", role, List.of(group(BOOTSTRAP_GROUP)));
  }

  /** Writes a ConfigMap that all nodes may read. */
  public void publishToNodes(String name, Map<String, String> content) {
    JsonObject data = JsonObject.of();
    content.forEach(data::put);
    applyConfigMap(KubeadmConfigMap.NAMESPACE, name, data);
    allowNodesToReadConfigMap(name);
  }

  /** Allows all nodes to read one ConfigMap in kube-system, which need not exist yet. */
  public void allowNodesToReadConfigMap(String name) {
    new NodeReadRoleReconciler(api).allow("configmaps", name);
  }

  /** Allows all nodes to read and watch one ConfigMap in kube-system. */
  public void allowNodesToWatchConfigMap(String name) {
    new NodeReadRoleReconciler(api).allow("configmaps", name, List.of("get", "list", "watch"));
  }

  /** Allows all nodes to read one Secret in kube-system, which need not exist yet. */
  public void allowNodesToReadSecret(String name) {
    new NodeReadRoleReconciler(api).allow("secrets", name);
  }

  /** Returns a kubeconfig that has the API server's address and CA, but no user. */
  private static String clusterInfoKubeconfig(NetworkSpec network, PkiDirectory pki)
      throws IOException {
    String caData =
        Base64.getEncoder()
            .encodeToString(
                pki.bundleForClients(CertificateSet.API_SERVER)
                    .getBytes(StandardCharsets.US_ASCII));
    JsonObject cluster =
        JsonObject.of(
            "certificate-authority-data", caData, "server", "https://" + network.publicEndpoint());
    return Yaml.write(
        JsonObject.of(
            "apiVersion",
            "v1",
            "kind",
            "Config",
            "clusters",
            JsonArray.of(JsonObject.of("name", "", "cluster", cluster))));
  }

  private static JsonObject group(String name) {
    return subject("Group", name);
  }

  private static JsonObject subject(String kind, String name) {
    return JsonObject.of("apiGroup", RBAC, "kind", kind, "name", name);
  }

  private static JsonObject rule(String group, String resource, String name, String verb) {
    JsonObject rule =
        JsonObject.of(
            "apiGroups", JsonArray.of(group),
            "resources", JsonArray.of(resource),
            "verbs", JsonArray.of(verb));
    return name.isEmpty() ? rule : rule.put("resourceNames", JsonArray.of(name));
  }

  private void applyConfigMap(String namespace, String name, JsonObject data) {
    apply(
        "/api/v1/namespaces/" + namespace + "/configmaps/",
        JsonObject.of(
            "apiVersion",
            "v1",
            "kind",
            "ConfigMap",
            "metadata",
            JsonObject.of("name", name, "namespace", namespace),
            "data",
            data));
  }

  /** Allows the subjects to read one ConfigMap. */
  private void allowConfigMapRead(
      String namespace, String role, String map, List<JsonObject> subjects) {
    applyRole("Role", namespace, role, rule("", "configmaps", map, "get"));
    applyBinding("RoleBinding", namespace, role, "Role", role, subjects);
  }

  private void bindClusterRole(String name, String role, JsonObject subject) {
    applyBinding("ClusterRoleBinding", "", name, "ClusterRole", role, List.of(subject));
  }

  private void applyRole(String kind, String namespace, String name, JsonObject rule) {
    applyRbacObject(namespace, kind, name, "rules", JsonArray.of(rule), JsonObject.of());
  }

  private void applyBinding(
      String kind,
      String namespace,
      String name,
      String roleKind,
      String role,
      List<JsonObject> subjects) {
    JsonObject reference =
        JsonObject.of("roleRef", JsonObject.of("apiGroup", RBAC, "kind", roleKind, "name", role));
    applyRbacObject(namespace, kind, name, "subjects", JsonArray.copyOf(subjects), reference);
  }

  private void applyRbacObject(
      String namespace,
      String kind,
      String name,
      String key,
      JsonArray list,
      JsonObject extraFields) {
    JsonObject metadata = JsonObject.of("name", name);
    metadata.putUnlessEmpty("namespace", namespace);
    JsonObject object =
        JsonObject.of("apiVersion", RBAC + "/v1", "kind", kind, "metadata", metadata, key, list);
    extraFields.forEach(object::put);
    String plural = kind.toLowerCase(Locale.ROOT) + "s/";
    apply(
        "/apis/"
            + RBAC
            + "/v1/"
            + (namespace.isEmpty() ? "" : "namespaces/" + namespace + "/")
            + plural,
        object);
  }

  /** Uses server-side apply, which restores our fields and keeps fields added by others. */
  private void apply(String collectionPath, JsonObject object) {
    String path =
        collectionPath
            + object.ensureObject("metadata").string("name", "")
            + "?fieldManager=kontiki-init&force=true";
    api.send(ApiRequest.of("PATCH", path, PatchType.APPLY.contentType(), Json.write(object)));
  }
}
