package kontiki.orchestrator.controllers.certificates;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.CertificateRequest.NameKind;

/** The built-in Kubernetes signers and the node-to-node one, with their validation rules. Pure. */
public enum CsrSigner {
  /** Signs client certificates for the API server. */
  CLIENT("kube-apiserver-client"),
  /** Signs kubelet client certificates. */
  KUBELET_CLIENT("kube-apiserver-client-kubelet"),
  /** Signs kubelet serving certificates. */
  KUBELET_SERVING("kubelet-serving"),
  /** Signs the client and server certificates used between nodes. Specific to Kontiki. */
  NODE_TO_NODE("node-to-node");

  /** The prefix of node user names. */
  static final String NODE_PREFIX = "system:node:";

  private static final String SIGNATURE = "digital signature";
  private static final String ENCIPHERMENT = "key encipherment";
  private static final String CLIENT_AUTH = "client auth";
  private static final String SERVER_AUTH = "server auth";

  private final String shortName;

  CsrSigner(String shortName) {
    this.shortName = shortName;
  }

  /**
   * Looks up a signer; returns empty for third-party signers.
   *
   * @param name the signer name, such as {@code kubernetes.io/kubelet-serving}
   */
  static Optional<CsrSigner> of(String name) {
    return Arrays.stream(values())
        .filter(each -> name.equals(each.domain() + each.shortName))
        .findFirst();
  }

  private String domain() {
    return this == NODE_TO_NODE ? "kontiki.io/" : "kubernetes.io/";
  }

  /** Returns whether this signer's CSRs are eligible for auto-approval. */
  boolean isForNodes() {
    return this != CLIENT;
  }

  /** Returns why this signer rejects the request; empty if the request is valid. */
  Optional<String> validate(CertificateRequest request, Set<String> usages) {
    return switch (this) {
      case CLIENT -> validateClientUsages(usages);
      case KUBELET_CLIENT ->
          requireNodeGroup(request)
              .or(() -> forbidSans(request, List.of(NameKind.values())))
              .or(() -> requireNodeName(request))
              .or(() -> requireUsages(usages, CLIENT_AUTH));
      case KUBELET_SERVING ->
          requireNodeGroup(request)
              .or(() -> forbidSans(request, List.of(NameKind.EMAIL, NameKind.URI)))
              .or(() ->
                  errorIf(request.nameKinds().isEmpty(), "DNS or IP subjectAltName is required"))
              .or(() -> requireUsages(usages, SERVER_AUTH))
              .or(() -> requireNodeName(request));
      case NODE_TO_NODE ->
          errorIf(!request.organizations().isEmpty(), "subject organizations are not allowed")
              .or(() -> forbidSans(request, List.of(NameKind.EMAIL, NameKind.URI)))
              .or(() -> requireUsages(usages, SERVER_AUTH, CLIENT_AUTH));
    };
  }

  private static Optional<String> validateClientUsages(Set<String> usages) {
    return usages.stream()
        .filter(each -> !Set.of(SIGNATURE, ENCIPHERMENT, CLIENT_AUTH).contains(each))
        .findFirst()
        .map(each -> "invalid usage for client certificate: " + each)
        .or(() ->
            errorIf(
                !usages.contains(CLIENT_AUTH),
                "missing required usage for client certificate: " + CLIENT_AUTH));
  }

  private static Optional<String> requireNodeGroup(CertificateRequest request) {
    return errorIf(
        !request.organizations().equals(List.of("system:nodes")),
        "subject organization is not system:nodes");
  }

  private static Optional<String> requireNodeName(CertificateRequest request) {
    return errorIf(
        !request.commonName().startsWith(NODE_PREFIX),
        "subject common name does not begin with " + NODE_PREFIX);
  }

  private static Optional<String> forbidSans(CertificateRequest request, List<NameKind> kinds) {
    return request.nameKinds().stream()
        .filter(kinds::contains)
        .findFirst()
        .map(kind -> kind + " subjectAltNames are not allowed");
  }

  /** Requires exactly these usages. Key encipherment is optional, as some key types lack it. */
  private static Optional<String> requireUsages(Set<String> usages, String... purposes) {
    Set<String> required = new HashSet<>(List.of(purposes));
    required.add(SIGNATURE);
    Set<String> withEncipherment = new TreeSet<>(required);
    withEncipherment.add(ENCIPHERMENT);

    return errorIf(
        !usages.equals(required) && !usages.equals(withEncipherment),
        "usages did not match [" + String.join(" ", withEncipherment) + "]");
  }

  private static Optional<String> errorIf(boolean invalid, String message) {
    return invalid ? Optional.of(message) : Optional.empty();
  }
}
