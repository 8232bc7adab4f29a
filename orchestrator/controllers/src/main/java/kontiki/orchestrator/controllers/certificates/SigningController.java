package kontiki.orchestrator.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestConditionBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestSpec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.RequestSigner;
import org.jspecify.annotations.Nullable;

/**
 * Signs approved CSRs. A CSR that fails its signer's validation gets a Failed condition with the
 * reason. Level-triggered by CSR name.
 */
public final class SigningController implements Controller {
  /** A shorter duration would be useless, because certificates are backdated by a few minutes. */
  private static final Duration SHORTEST = Duration.ofMinutes(10);

  private final Resource<CertificateSigningRequest> requests;
  private final Store<CertificateSigningRequest> store;
  private final SigningOptions options;
  private final InstantSource clock;
  private final WorkLoop<String> loop;

  public SigningController(ControllerContext context, SigningOptions options) {
    this.requests = context.client().resource(CertificateSigningRequest.class);
    this.store = context.cluster().signingRequests.store();
    this.options = options;
    this.clock = context.clock();
    WorkQueue<String> queue = new WorkQueue<>(context.clock());
    this.loop = context.loop(name(), context.cluster().signingRequests, queue, this::reconcile);
    context
        .cluster()
        .signingRequests
        .handler(ResourceHandler.each(request -> queue.add(request.getMetadata().getName())));
  }

  @Override
  public String name() {
    return "certificatesigningrequest-signing";
  }

  @Override
  public List<WorkLoop<?>> loops() {
    return List.of(loop);
  }

  private @Nullable Duration reconcile(String name) {
    CertificateSigningRequest found = store.get(name).orElse(null);
    if (found == null || !RequestState.of(found).isToBeSigned()) {
      return null;
    }
    CertificateSigningRequest request = new CertificateSigningRequestBuilder(found).build();
    Optional<Signer> signer = Signer.of(request.getSpec().getSignerName());
    RequestSigner authority = signer.map(options.authorities()::get).orElse(null);
    if (authority == null) {
      return null;
    }
    try {
      decide(request, signer.get(), authority);
      requests.updateStatus(request);
    } catch (ApiException e) {
      if (!e.isNotFound()) {
        throw e;
      }
    }
    return null;
  }

  /** Sets the certificate in the CSR's status, or a Failed condition. */
  private void decide(CertificateSigningRequest asked, Signer signer, RequestSigner authority) {
    CertificateSigningRequestSpec spec = asked.getSpec();
    try {
      String pem =
          new String(Base64.getDecoder().decode(spec.getRequest()), StandardCharsets.UTF_8);
      CertificateRequest request = CertificateRequest.parse(pem);
      Optional<String> refusal = signer.refusal(request, new HashSet<>(spec.getUsages()));
      if (refusal.isPresent()) {
        fail(asked, refusal.get());
        return;
      }
      String certificate = authority.sign(request, spec.getUsages(), life(spec), clock.instant());
      asked
          .getStatus()
          .setCertificate(
              Base64.getEncoder().encodeToString(certificate.getBytes(StandardCharsets.UTF_8)));
    } catch (PkiException e) {
      fail(asked, String.valueOf(e.getMessage()));
    }
  }

  private Duration life(CertificateSigningRequestSpec spec) {
    Integer seconds = spec.getExpirationSeconds();
    if (seconds == null || seconds > options.longest().toSeconds()) {
      return options.longest();
    }
    return seconds < SHORTEST.toSeconds() ? SHORTEST : Duration.ofSeconds(seconds);
  }

  private void fail(CertificateSigningRequest request, String why) {
    String now = Timestamps.format(clock.instant());
    request
        .getStatus()
        .getConditions()
        .add(
            new CertificateSigningRequestConditionBuilder()
                .withType(RequestState.FAILED)
                .withStatus("True")
                .withReason("SignerValidationFailure")
                .withMessage(why)
                .withLastUpdateTime(now)
                .withLastTransitionTime(now)
                .build());
  }
}
