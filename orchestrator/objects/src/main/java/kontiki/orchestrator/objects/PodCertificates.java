package kontiki.orchestrator.objects;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.certificates.v1.PodCertificateRequest;
import java.util.Optional;
import kontiki.base.Internal;

/** What the kubelet and the built-in signer of pod certificates share. */
@Internal
public final class PodCertificates {
  public static final String WORKLOAD_SIGNER = "kontiki.io/workload";

  /** The ClusterTrustBundle with the CAs of {@link #WORKLOAD_SIGNER}. */
  public static final String WORKLOAD_BUNDLE = "kontiki.io:workload:ca";

  private PodCertificates() {}

  /** Returns the condition Issued, Denied or Failed; empty while the request is pending. */
  public static Optional<Condition> result(PodCertificateRequest request) {
    return Optional.ofNullable(request.getStatus())
        .flatMap(status -> status.getConditions().stream().findFirst());
  }
}
