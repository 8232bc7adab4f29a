package kontiki.orchestrator.controllers.certificates;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.CertificateRequest.NameKind;

/**
 * The built-in Kubernetes signers plus the node-to-node signer, with the validation rules of each.
 * Pure.
 */
public enum Signer {
  /** Signs client certificates for the API server. */
  CLIENT("kube-apiserver-client"),
  /** Signs kubelet client certificates. */
  KUBELET_CLIENT("kube-apiserver-client-kubelet"),
  /** Signs kubelet serving certificates. */
  KUBELET_SERVING("kubelet-serving"),
  /**
   * Signs the client and server certificates that nodes use with each other. Specific to Kontiki.
   */
  NODE_TO_NODE("node-to-node");

  /** The prefix of node user names. */
  static final String NODE_PREFIX = "system:node:";

  private static final String SIGNATURE = "digital signature";
  private static final String ENCIPHERMENT = "key encipherment";
  private static final String CLIENT_AUTH = "client auth";
  private static final String SERVER_AUTH = "server auth";

  private final String text;

  Signer(String text) {
    this.text = text;
  }

  /**
   * Looks up a signer; returns empty for third-party signers.
   *
   * @param name the signer name, such as {@code kubernetes.io/kubelet-serving}
   */
  static Optional<Signer> of(String name) {
    return Arrays.stream(values())
        .filter(each -> name.equals(each.domain() + each.text))
        .findFirst();
  }

  private String domain() {
    return this == NODE_TO_NODE ? "kontiki.io/" : "kubernetes.io/";
  }

  /** Returns whether this signer's CSRs are eligible for auto-approval. */
  boolean isOfNodes() {
    return this != CLIENT;
  }

  /** Returns why this signer rejects the request; empty if the request is valid. */
  Optional<String> refusal(CertificateRequest request, Set<String> usages) {
    return switch (this) {
      case CLIENT -> client(usages);
      case KUBELET_CLIENT ->
          node(request)
              .or(() -> none(request, List.of(NameKind.values())))
              .or(() -> exactly(usages, CLIENT_AUTH));
      case KUBELET_SERVING ->
          node(request)
              .or(() -> none(request, List.of(NameKind.EMAIL, NameKind.URI)))
              .or(() -> when(request.nameKinds().isEmpty(), "DNS or IP subjectAltName is required"))
              .or(() -> exactly(usages, SERVER_AUTH));
      case NODE_TO_NODE ->
          when(!request.organizations().isEmpty(), "subject organizations are not allowed")
              .or(() -> none(request, List.of(NameKind.EMAIL, NameKind.URI)))
              .or(() -> exactly(usages, SERVER_AUTH, CLIENT_AUTH));
    };
  }

  private static Optional<String> client(Set<String> usages) {
    return usages.stream()
        .filter(each -> !Set.of(SIGNATURE, ENCIPHERMENT, CLIENT_AUTH).contains(each))
        .findFirst()
        .map(each -> "invalid usage for client certificate: " + each)
        .or(() ->
            when(
                !usages.contains(CLIENT_AUTH),
                "missing required usage for client certificate: " + CLIENT_AUTH));
  }

  private static Optional<String> node(CertificateRequest request) {
    return when(
            !request.organizations().equals(List.of("system:nodes")),
            "subject organization is not system:nodes")
        .or(() ->
            when(
                !request.commonName().startsWith(NODE_PREFIX),
                "subject common name does not begin with " + NODE_PREFIX));
  }

  private static Optional<String> none(CertificateRequest request, List<NameKind> kinds) {
    return request.nameKinds().stream()
        .filter(kinds::contains)
        .findFirst()
        .map(kind -> kind + " subjectAltNames are not allowed");
  }

  /**
   * Requires exactly these usages. Key encipherment is optional because not all key types support
   * it.
   */
  private static Optional<String> exactly(Set<String> usages, String... purposes) {
    Set<String> wanted = new HashSet<>(List.of(purposes));
    wanted.add(SIGNATURE);
    Set<String> more = new HashSet<>(wanted);
    more.add(ENCIPHERMENT);
    String words = String.join(" ", purposes);
    return when(
        !usages.equals(wanted) && !usages.equals(more),
        "usages did not match [" + SIGNATURE + " " + ENCIPHERMENT + " " + words + "]");
  }

  private static Optional<String> when(boolean refused, String why) {
    return refused ? Optional.of(why) : Optional.empty();
  }
}
