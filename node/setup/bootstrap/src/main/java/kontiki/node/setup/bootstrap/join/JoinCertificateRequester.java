package kontiki.node.setup.bootstrap.join;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestCondition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kontiki.base.time.Poller;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Resource;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.KeyRequest;
import kontiki.pki.ca.PkiDirectory;

/**
 * Requests a node's certificates through CertificateSigningRequests and waits for the result.
 * Private keys are generated locally and never leave the host. The cluster garbage-collects an
 * abandoned CSR, and the next attempt uses a new key.
 *
 * @param pki the directory in which the certificates are installed
 * @param progress receives a message when an administrator has to act
 */
public record JoinCertificateRequester(PkiDirectory pki, String node, Consumer<String> progress) {
  private static final String GROUP = "system:nodes";
  private static final String USER_PREFIX = "system:node:";

  /**
   * Long enough for an administrator to approve a CSR that is not auto-approved. Instructions are
   * printed after {@link #HINT_DELAY}.
   */
  private static final Duration APPROVAL_TIMEOUT = Duration.ofMinutes(5);

  private static final Duration HINT_DELAY = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Returns the file name of the client certificate that identifies the node to the API server. */
  public static String clientCertificateName(String node) {
    return node + "-client";
  }

  /** Requests and installs the kubelet's client certificate. */
  public void requestClientCertificate(ApiClient api) throws IOException, InterruptedException {
    KeyRequest keyRequest = KeyRequest.of(USER_PREFIX + node, GROUP, List.of());
    String signed =
        submitAndAwait(
            api, keyRequest, "kubernetes.io/kube-apiserver-client-kubelet", "client auth");
    pki.install(CertificateSet.API_SERVER_NODE, clientCertificateName(node), signed, keyRequest);
  }

  /** Requests and installs the certificate. The client must authenticate as the node. */
  public void requestServingCertificate(ApiClient api, List<String> addresses)
      throws IOException, InterruptedException {
    KeyRequest keyRequest = KeyRequest.of(USER_PREFIX + node, GROUP, subjectAltNames(addresses));
    String signed = submitAndAwait(api, keyRequest, "kubernetes.io/kubelet-serving", "server auth");
    pki.install(CertificateSet.API_SERVER_NODE, node, signed, keyRequest);
  }

  /** Requests and installs the certificate. The client must authenticate as the node. */
  public void requestNodeToNodeCertificate(ApiClient api, List<String> addresses)
      throws IOException, InterruptedException {
    KeyRequest keyRequest = KeyRequest.of(node, "", subjectAltNames(addresses));
    String signed =
        submitAndAwait(api, keyRequest, "kontiki.io/node-to-node", "server auth", "client auth");
    pki.install(CertificateSet.NODE, node, signed, keyRequest);
  }

  private List<String> subjectAltNames(List<String> addresses) {
    return Stream.concat(Stream.of(node, "localhost", "127.0.0.1"), addresses.stream()).toList();
  }

  private String submitAndAwait(
      ApiClient api, KeyRequest keyRequest, String signer, String... purposes)
      throws IOException, InterruptedException {
    List<String> usages = new ArrayList<>(List.of("digital signature"));
    usages.addAll(List.of(purposes));
    Resource<CertificateSigningRequest> requests = api.resource(CertificateSigningRequest.class);
    String name =
        requests
            .create(
                new CertificateSigningRequestBuilder()
                    .withNewMetadata()
                    .withGenerateName("node-csr-")
                    .endMetadata()
                    .withNewSpec()
                    .withSignerName(signer)
                    .withRequest(
                        Base64.getEncoder()
                            .encodeToString(keyRequest.pem().getBytes(StandardCharsets.US_ASCII)))
                    .withUsages(usages)
                    .endSpec()
                    .build())
            .getMetadata()
            .getName();
    Poller poller = new Poller(APPROVAL_TIMEOUT, POLL_INTERVAL);
    boolean hintShown = false;
    do {
      Optional<String> certificate = issuedCertificate(requests.get(name));
      if (certificate.isPresent()) {
        return certificate.get();
      }
      if (!hintShown && poller.elapsed().compareTo(HINT_DELAY) > 0) {
        hintShown = true;
        progress.accept(
            "waiting for the CSR to be approved, which takes up to a minute after the controllers"
                + " start. If it takes longer and an old node "
                + node
                + " still exists, run 'kontiki ctl delete node "
                + node
                + "'; otherwise run 'kontiki ctl certificate approve "
                + name
                + "'");
      }
    } while (poller.pause());
    throw new IOException(
        ("CSR %s was not approved within %s minutes: inspect it with 'kontiki ctl describe csr"
                + " %s', then try again")
            .formatted(name, APPROVAL_TIMEOUT.toMinutes(), name));
  }

  private static Optional<String> issuedCertificate(CertificateSigningRequest request)
      throws IOException {
    if (request.getStatus() == null) {
      return Optional.empty();
    }
    for (CertificateSigningRequestCondition condition : request.getStatus().getConditions()) {
      if (!condition.getType().equals("Approved")) {
        throw new IOException(
            "the cluster did not issue a certificate for this node: %s, %s"
                .formatted(condition.getType(), condition.getMessage()));
      }
    }
    return Optional.ofNullable(request.getStatus().getCertificate())
        .filter(text -> !text.isEmpty())
        .map(text -> new String(Base64.getDecoder().decode(text), StandardCharsets.US_ASCII));
  }
}
