package kontiki.orchestrator.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import java.time.Duration;
import java.time.Instant;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/**
 * Deletes CSRs an hour after they were issued, denied or failed, and pending CSRs after a day.
 * Level-triggered by CSR name.
 */
public final class CsrCleanerController extends Controller {
  private final Resource<CertificateSigningRequest> requests =
      client.resource(CertificateSigningRequest.class);
  private final Store<CertificateSigningRequest> store = cluster.signingRequests.store();

  public CsrCleanerController(ControllerContext context) {
    super("certificatesigningrequest-cleaner", context);
    addLoop(cluster.signingRequests, this::reconcile);
    enqueueChanges(cluster.signingRequests);
  }

  private @Nullable Duration reconcile(String name) {
    CertificateSigningRequest request = store.get(name).orElse(null);
    Instant deleteAt = request == null ? null : CsrState.of(request).deleteAt().orElse(null);
    if (request == null || deleteAt == null) {
      return null;
    }
    Duration remaining = Duration.between(clock.instant(), deleteAt);
    if (remaining.isPositive()) {
      return remaining;
    }
    ApiCalls.delete(requests, request);
    return null;
  }
}
