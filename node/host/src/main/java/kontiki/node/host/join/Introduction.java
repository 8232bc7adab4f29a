package kontiki.node.host.join;

import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import kontiki.node.host.cluster.Site;
import kontiki.node.host.cluster.WaysIn;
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
public final class Introduction {
  /** The default group of clients that authenticate with a bootstrap token. */
  public static final String NEWCOMERS = "system:bootstrappers:kubeadm:default-node-token";

  /** The Secret with the certificates and keys that additional control planes need. */
  public static final String CERTIFICATES = "kubeadm-certs";

  private static final String NODES = "system:nodes";
  private static final String RBAC = "rbac.authorization.k8s.io";
  private static final String REQUESTS = "system:certificates.k8s.io:certificatesigningrequests:";

  private final ApiClient api;

  public Introduction(ApiClient api) {
    this.api = api;
  }

  /** Creates or updates all the objects. */
  public void write(Site site, WaysIn ways, PkiDirectory pki) throws IOException {
    String clients = Files.readString(pki.authority(CertificateSet.API_SERVER_NODE));
    String nodes = Files.readString(pki.authority(CertificateSet.NODE));
    map(
        ClusterSettings.NAMESPACE,
        ClusterSettings.NAME,
        ClusterSettings.of(site, ways, clients, nodes).data());
    readable(
        ClusterSettings.NAMESPACE,
        "kubeadm:nodes-kubeadm-config",
        ClusterSettings.NAME,
        List.of(group(NEWCOMERS), group(NODES)));

    map(ClusterSettings.NAMESPACE, KubeletConfigMap.NAME, KubeletConfigMap.data(site));
    readable(
        ClusterSettings.NAMESPACE,
        "kubeadm:kubelet-config",
        KubeletConfigMap.NAME,
        List.of(group(NEWCOMERS), group(NODES)));
    // Joining nodes request a client certificate. Existing nodes renew it and request a serving
    // certificate.
    bind("kubeadm:kubelet-bootstrap", "system:node-bootstrapper", group(NEWCOMERS));
    bind("kubeadm:node-autoapprove-bootstrap", REQUESTS + "nodeclient", group(NEWCOMERS));
    bind(
        "kubeadm:node-autoapprove-certificate-rotation", REQUESTS + "selfnodeclient", group(NODES));
    role(
        "ClusterRole",
        "",
        REQUESTS + "selfnodeserver",
        rule("certificates.k8s.io", "certificatesigningrequests/selfnodeserver", "", "create"));
    bind("kontiki:node-autoapprove-serving", REQUESTS + "selfnodeserver", group(NODES));
    bind(
        "kontiki:kubelet-serving-approver",
        "system:certificates.k8s.io:kubelet-serving-approver",
        subject("User", "system:kube-controller-manager"));
    // A node's proxy uses the node's identity, and also enforces NetworkPolicies.
    bind("kontiki:node-proxier", "system:node-proxier", group(NODES));
    bind("kontiki:node-network-policies", "kontiki:network-policies", group(NODES));

    map(
        ClusterInfo.NAMESPACE,
        ClusterInfo.NAME,
        JsonObject.of(ClusterInfo.KUBECONFIG, info(site, pki)));
    readable(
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
  public void share(Map<String, String> sealed, Secret owner) {
    JsonObject data = JsonObject.of();
    sealed.forEach(data::put);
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
    String namespace = ClusterSettings.NAMESPACE;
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
                CERTIFICATES,
                "namespace",
                namespace,
                "ownerReferences",
                JsonArray.of(reference)),
            "data",
            data));
    String role = "kubeadm:kubeadm-certs";
    role("Role", namespace, role, rule("", "secrets", CERTIFICATES, "get"));
    binding("RoleBinding", namespace, role, "Role", role, List.of(group(NEWCOMERS)));
  }

  /** Writes a ConfigMap that all nodes may read. */
  public void tellNodes(String name, Map<String, String> content) {
    JsonObject data = JsonObject.of();
    content.forEach(data::put);
    map(ClusterSettings.NAMESPACE, name, data);
    readable(ClusterSettings.NAMESPACE, "kontiki:" + name, name, List.of(group(NODES)));
  }

  /** Allows all nodes to read one Secret in kube-system, which need not exist yet. */
  public void letNodesReadSecret(String name) {
    String namespace = ClusterSettings.NAMESPACE;
    String role = "kontiki:" + name;
    role("Role", namespace, role, rule("", "secrets", name, "get"));
    binding("RoleBinding", namespace, role, "Role", role, List.of(group(NODES)));
  }

  /** Returns a kubeconfig that has the API server's address and CA, but no user. */
  private static String info(Site site, PkiDirectory pki) throws IOException {
    String authority =
        Base64.getEncoder()
            .encodeToString(
                Files.readString(pki.authority(CertificateSet.API_SERVER))
                    .getBytes(StandardCharsets.US_ASCII));
    JsonObject cluster =
        JsonObject.of(
            "certificate-authority-data", authority, "server", "https://" + site.published());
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

  private void map(String namespace, String name, JsonObject data) {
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
  private void readable(String namespace, String role, String map, List<JsonObject> subjects) {
    role("Role", namespace, role, rule("", "configmaps", map, "get"));
    binding("RoleBinding", namespace, role, "Role", role, subjects);
  }

  private void bind(String name, String role, JsonObject subject) {
    binding("ClusterRoleBinding", "", name, "ClusterRole", role, List.of(subject));
  }

  private void role(String kind, String namespace, String name, JsonObject rule) {
    rbac(namespace, kind, name, "rules", JsonArray.of(rule), JsonObject.of());
  }

  private void binding(
      String kind,
      String namespace,
      String name,
      String roleKind,
      String role,
      List<JsonObject> subjects) {
    JsonObject reference =
        JsonObject.of("roleRef", JsonObject.of("apiGroup", RBAC, "kind", roleKind, "name", role));
    rbac(namespace, kind, name, "subjects", JsonArray.copyOf(subjects), reference);
  }

  private void rbac(
      String namespace, String kind, String name, String key, JsonArray list, JsonObject more) {
    JsonObject metadata = JsonObject.of("name", name);
    if (!namespace.isEmpty()) {
      metadata.put("namespace", namespace);
    }
    JsonObject object =
        JsonObject.of("apiVersion", RBAC + "/v1", "kind", kind, "metadata", metadata, key, list);
    more.forEach(object::put);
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
  private void apply(String folder, JsonObject object) {
    String path =
        folder
            + object.ensureObject("metadata").string("name", "")
            + "?fieldManager=kontiki-init&force=true";
    byte[] unused =
        api.send(ApiRequest.of("PATCH", path, PatchType.APPLY.contentType(), Json.write(object)));
  }
}
