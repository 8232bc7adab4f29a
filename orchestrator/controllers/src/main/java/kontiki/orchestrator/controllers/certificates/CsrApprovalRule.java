package kontiki.orchestrator.controllers.certificates;

import java.math.BigInteger;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.CertificateRequest.NameKind;

/**
 * The rules for auto-approving kubelet CSRs. Each names a CSR subresource that the requester must
 * be authorized to create. The first two match Kubernetes'. Pure.
 */
enum CsrApprovalRule {
  /** A node renews its own client certificate. */
  RENEWAL("selfnodeclient", "Auto approving self kubelet client certificate"),
  /**
   * A client requests a certificate for a node that is not registered, or a worker that is not
   * ready.
   */
  NEW_NODE("nodeclient", "Auto approving kubelet client certificate"),
  /** A node requests a serving certificate for its own name and for IPs that no other node has. */
  SERVING("selfnodeserver", "Auto approving kubelet serving certificate"),
  /** A node requests a node-to-node certificate, with the same restrictions on SANs. */
  BETWEEN_NODES("selfnodeserver", "Auto approving certificate between nodes");

  /**
   * A node reaches its own container runtime and kubelet by these SANs. They cannot be used to
   * impersonate another node.
   */
  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1");

  private final String subresource;
  private final String message;

  CsrApprovalRule(String subresource, String message) {
    this.subresource = subresource;
    this.message = message;
  }

  String subresource() {
    return subresource;
  }

  String message() {
    return message + " after SubjectAccessReview.";
  }

  /**
   * The properties of a Node that approval depends on.
   *
   * @param isReserved whether no other client may claim its identity
   */
  record KnownNode(String user, boolean isReserved, List<String> addresses) {}

  /**
   * Returns the rules that match a CSR that has passed its signer's validation.
   *
   * @param requester the requesting user's name
   */
  static Set<CsrApprovalRule> of(
      CsrSigner signer, CertificateRequest request, String requester, Collection<KnownNode> nodes) {
    String subject = request.commonName();
    boolean isSelfRequest = subject.equals(requester);
    Set<CsrApprovalRule> rules = EnumSet.noneOf(CsrApprovalRule.class);
    switch (signer) {
      case CLIENT -> {
        // User certificates require manual approval.
      }
      case KUBELET_CLIENT -> {
        if (isSelfRequest) {
          rules.add(RENEWAL);
        }
        if (nodes.stream().noneMatch(node -> node.isReserved() && node.user().equals(subject))) {
          rules.add(NEW_NODE);
        }
      }
      case KUBELET_SERVING -> {
        if (isSelfRequest && hasOwnNames(request, subject, nodes)) {
          rules.add(SERVING);
        }
      }
      case NODE_TO_NODE -> {
        String user = CsrSigner.NODE_PREFIX + subject;
        if (user.equals(requester) && hasOwnNames(request, user, nodes)) {
          rules.add(BETWEEN_NODES);
        }
      }
    }
    return rules;
  }

  private static boolean hasOwnNames(
      CertificateRequest request, String user, Collection<KnownNode> nodes) {
    String name = user.substring(CsrSigner.NODE_PREFIX.length());
    return request.names(NameKind.DNS).stream()
            .allMatch(each -> each.equals(name) || LOOPBACK.contains(each))
        && request.names(NameKind.IP).stream()
            .allMatch(each -> LOOPBACK.contains(each) || isUnclaimedAddress(each, user, nodes));
  }

  /** Returns whether no other node has this address, so signing it allows no impersonation. */
  private static boolean isUnclaimedAddress(
      String address, String user, Collection<KnownNode> nodes) {
    // Compare numerically, because an IPv6 address has many text forms.
    BigInteger number = IpAddresses.number(address);
    return nodes.stream()
        .filter(node -> !node.user().equals(user))
        .flatMap(node -> node.addresses().stream())
        .noneMatch(one ->
            IpFamily.of(one) == IpFamily.of(address)
                && IpAddresses.isAddress(one)
                && IpAddresses.number(one).equals(number));
  }
}
