package kontiki.node.setup.cli.kubeadm;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of kubeadm's configuration API that {@code init} and {@code join} read, with their
 * v1beta3 and v1beta4 fields. Each field either maps to a flag or is known to be ignored. Paths
 * have the form {@code networking.podSubnet}; entries of {@code extraArgs} are treated as fields.
 *
 * @see <a href="https://kubernetes.io/docs/reference/config-api/kubeadm-config.v1beta4/">the
 *     API</a>
 */
public enum KubeadmKind {
  INIT(
      "InitConfiguration",
      Map.of(
          "bootstrapTokens[0].token", "--token",
          "bootstrapTokens[0].ttl", "--token-ttl",
          "nodeRegistration.name", "--node-name",
          "nodeRegistration.taints", KubeadmFile.TAINTS_FLAG,
          "nodeRegistration.kubeletExtraArgs.node-ip", "--node-ip",
          "localAPIEndpoint.advertiseAddress", "--apiserver-advertise-address",
          "localAPIEndpoint.bindPort", "--apiserver-bind-port",
          "certificateKey", "--certificate-key",
          "skipPhases", "--skip-phases"),
      Set.of("bootstrapTokens", "nodeRegistration", "patches", "dryRun", "timeouts")),
  CLUSTER(
      "ClusterConfiguration",
      Map.of(
          "networking.podSubnet", "--pod-network-cidr",
          "networking.serviceSubnet", "--service-cidr",
          "networking.dnsDomain", "--service-dns-domain",
          "controlPlaneEndpoint", "--control-plane-endpoint",
          "apiServer.certSANs", "--apiserver-cert-extra-sans",
          "controllerManager.extraArgs.load-balancer-pool", "--load-balancer-pool",
          "certificateValidityPeriod", "--certificate-validity-period"),
      Set.of(
          "etcd",
          "kubernetesVersion",
          "apiServer",
          "controllerManager",
          "scheduler",
          "dns",
          "proxy",
          "certificatesDir",
          "imageRepository",
          "featureGates",
          "clusterName",
          "encryptionAlgorithm",
          "caCertificateValidityPeriod")),
  JOIN(
      "JoinConfiguration",
      Map.of(
          "discovery.bootstrapToken.apiServerEndpoint", "",
          "discovery.bootstrapToken.token", "--token",
          "discovery.bootstrapToken.caCertHashes", "--discovery-token-ca-cert-hash",
          "nodeRegistration.name", "--node-name",
          "nodeRegistration.taints", KubeadmFile.TAINTS_FLAG,
          "nodeRegistration.kubeletExtraArgs.node-ip", "--node-ip",
          "controlPlane.localAPIEndpoint.advertiseAddress", "--apiserver-advertise-address",
          "controlPlane.certificateKey", "--certificate-key",
          "skipPhases", "--skip-phases"),
      Set.of(
          "discovery.bootstrapToken.unsafeSkipCAVerification",
          "discovery.tlsBootstrapToken",
          "discovery.file",
          "discovery.timeout",
          "controlPlane.localAPIEndpoint.bindPort",
          "nodeRegistration",
          "caCertPath",
          "patches",
          "dryRun",
          "timeouts"));

  /** Values that match Kontiki's fixed behavior, and so need no warning. */
  private static final Map<String, String> IMPLIED_VALUES =
      Map.of(
          "bootstrapTokens[0].groups",
          "system:bootstrappers:kubeadm:default-node-token",
          "bootstrapTokens[0].usages",
          "signing,authentication",
          "nodeRegistration.imagePullPolicy",
          "IfNotPresent",
          "clusterName",
          "kontiki",
          "caCertificateValidityPeriod",
          "87600h0m0s",
          "encryptionAlgorithm",
          "ECDSA-P256",
          "controlPlane.localAPIEndpoint.bindPort",
          "6443");

  /** Why a field that may restrict access cannot be applied, by a pattern for its path. */
  private static final Map<String, String> REFUSED =
      Map.of(
          "etcd\\.external", "each control plane node runs its own etcd member",
          "patches\\.directory", "there are no static pod manifests to patch; use extraArgs",
          ".*\\.extraEnvs", "components get no extra variables; use extraArgs",
          "featureGates\\..*", "Kontiki does not have kubeadm's feature gates",
          "bootstrapTokens\\[0]\\.expires", "use ttl",
          "bootstrapTokens\\[0]\\.(groups|usages)",
              "the first token has the default groups and usages",
          "caCertificateValidityPeriod", "a CA is valid for 10 years",
          "encryptionAlgorithm", "keys are ECDSA-P256");

  /** All of kubeadm's fields in the sections that are ignored as a whole above. */
  private static final Map<String, Set<String>> FIELDS =
      Map.of(
          "apiServer",
          Set.of("certSANs", "extraArgs", "extraEnvs", "extraVolumes", "timeoutForControlPlane"),
          "bootstrapTokens",
          Set.of("description", "expires", "groups", "token", "ttl", "usages"),
          "controllerManager",
          Set.of("extraArgs", "extraEnvs", "extraVolumes"),
          "dns",
          Set.of("disabled", "imageRepository", "imageTag"),
          "etcd",
          Set.of("external", "local"),
          "etcd.local",
          Set.of(
              "dataDir",
              "extraArgs",
              "extraEnvs",
              "imageRepository",
              "imageTag",
              "peerCertSANs",
              "serverCertSANs"),
          "nodeRegistration",
          Set.of(
              "criSocket",
              "ignorePreflightErrors",
              "imagePullPolicy",
              "imagePullSerial",
              "kubeletExtraArgs",
              "name",
              "taints"),
          "patches",
          Set.of("directory"),
          "proxy",
          Set.of("disabled"),
          "scheduler",
          Set.of("extraArgs", "extraEnvs", "extraVolumes"));

  private final String kindName;
  private final Map<String, String> flags;
  private final Set<String> ignoredFields;

  KubeadmKind(String kindName, Map<String, String> flags, Set<String> ignoredFields) {
    this.kindName = kindName;
    this.flags = flags;
    this.ignoredFields = ignoredFields;
  }

  static Optional<KubeadmKind> find(String kindName) {
    return Arrays.stream(values()).filter(kind -> kind.kindName.equals(kindName)).findFirst();
  }

  /** Returns the value of the {@code kind} field. */
  String kindName() {
    return kindName;
  }

  /** Returns the flag that a field maps to; the empty string for the positional argument. */
  Optional<String> flag(String path) {
    return Optional.ofNullable(flags.get(path));
  }

  /** Returns whether this field, or a parent of it, is a kubeadm field that Kontiki ignores. */
  boolean isIgnored(String path) {
    return ignoredFields.stream()
            .anyMatch(
                one -> path.equals(one) || path.startsWith(one + ".") || path.startsWith(one + "["))
        && !isMistyped(path);
  }

  /** Also true for extraArgs that are neither a map nor a list of names and values. */
  private static boolean isMistyped(String path) {
    String plain = path.replaceAll("\\[\\d+]", "");
    return plain.matches(".*[eE]xtraArgs(\\..*)?")
        || FIELDS.entrySet().stream()
            .filter(section -> plain.startsWith(section.getKey() + "."))
            .anyMatch(section ->
                !section
                    .getValue()
                    .contains(
                        plain.substring(section.getKey().length() + 1).replaceFirst("\\..*", "")));
  }

  /**
   * Returns why a field cannot be applied, if it may restrict access.
   *
   * @param value null unless it is a scalar or a list of scalars
   */
  Optional<String> refusal(String path, @Nullable String value) {
    if (!isIgnored(path)
        || value != null && isImpliedValue(path, value)
        || isDefault(path, value)) {
      return Optional.empty();
    }
    return REFUSED.entrySet().stream()
        .filter(entry -> path.matches(entry.getKey()))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /** Values of kubeadm that are no stricter than what Kontiki does. */
  private static boolean isDefault(String path, @Nullable String value) {
    return Set.of(
            "encryptionAlgorithm=RSA-2048", "bootstrapTokens[0].usages=authentication,signing")
        .contains(path + "=" + value);
  }

  static boolean isImpliedValue(String path, String value) {
    return value.equals(IMPLIED_VALUES.get(path));
  }
}
