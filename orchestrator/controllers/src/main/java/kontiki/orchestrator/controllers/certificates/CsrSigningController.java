package kontiki.orchestrator.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestConditionBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestSpec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.Optional;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.RequestSigner;
import org.jspecify.annotations.Nullable;

/**
 * Signs approved CSRs. A CSR that fails its signer's validation gets a Failed condition with the
 * reason. If the CA cannot sign, the CSR is retried. Level-triggered by CSR name.
 */
public final class CsrSigningController extends Controller {
  /** A shorter duration would be useless, because certificates are backdated by a few minutes. */
  private static final Duration MIN_DURATION = Duration.ofMinutes(10);

  private final Resource<CertificateSigningRequest> requests =
      client.resource(CertificateSigningRequest.class);
  private final Store<CertificateSigningRequest> store = cluster.signingRequests.store();
  private final CsrSigningOptions options;

  public CsrSigningController(ControllerContext context, CsrSigningOptions options) {
    super("certificatesigningrequest-signing", context);
    this.options = options;
    addLoop(cluster.signingRequests, this::reconcile);
    enqueueChanges(cluster.signingRequests);
  }

  private @Nullable Duration reconcile(String name) {
    CertificateSigningRequest found = store.get(name).orElse(null);
    if (found == null || !CsrState.of(found).needsSigning()) {
      return null;
    }
    CertificateSigningRequest request = new CertificateSigningRequestBuilder(found).build();
    Optional<CsrSigner> signer = CsrSigner.of(request.getSpec().getSignerName());
    RequestSigner ca = signer.map(options.cas()::get).orElse(null);
    if (ca == null) {
      return null;
    }
    sign(request, signer.get(), ca);
    ApiCalls.ignoring(ApiException::isNotFound, () -> requests.updateStatus(request));
    return null;
  }

  /** Sets the certificate in the CSR's status, or a Failed condition. */
  private void sign(CertificateSigningRequest csr, CsrSigner signer, RequestSigner ca) {
    CertificateSigningRequestSpec spec = csr.getSpec();
    CertificateRequest request;
    try {
      String pem =
          new String(Base64.getDecoder().decode(spec.getRequest()), StandardCharsets.UTF_8);
      request = CertificateRequest.parse(pem);
    } catch (PkiException e) {
      markFailed(csr, String.valueOf(e.getMessage()));
      return;
    }
    Optional<String> error = signer.validate(request, new HashSet<>(spec.getUsages()));
    if (error.isPresent()) {
      markFailed(csr, error.get());
      return;
    }
    String certificate = ca.sign(request, spec.getUsages(), duration(spec), clock.instant());
    csr.getStatus()
        .setCertificate(
            Base64.getEncoder().encodeToString(certificate.getBytes(StandardCharsets.UTF_8)));
  }

  private Duration duration(CertificateSigningRequestSpec spec) {
    Integer seconds = spec.getExpirationSeconds();
    if (seconds == null || seconds > options.maxDuration().toSeconds()) {
      return options.maxDuration();
    }
    return seconds < MIN_DURATION.toSeconds() ? MIN_DURATION : Duration.ofSeconds(seconds);
  }

  private void markFailed(CertificateSigningRequest request, String message) {
    String now = Timestamps.format(clock.instant());
    request
        .getStatus()
        .getConditions()
        .add(
            new CertificateSigningRequestConditionBuilder()
                .withType(CsrState.FAILED)
                .withStatus("True")
                .withReason("SignerValidationFailure")
                .withMessage(message)
                .withLastUpdateTime(now)
                .withLastTransitionTime(now)
                .build());
  }
}
