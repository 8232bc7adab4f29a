package kontiki.orchestrator.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestCondition;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.client.Timestamps;

/** The lifecycle state of a CertificateSigningRequest. Pure. */
record CsrState(
    Optional<Instant> created,
    List<CertificateSigningRequestCondition> conditions,
    boolean isIssued) {
  static final String FAILED = "Failed";

  static final String APPROVED = "Approved";
  private static final String DENIED = "Denied";

  /**
   * How long a CSR is kept after it was decided, and how long while it waits for approval or its
   * signer.
   */
  private static final Duration DECIDED_TTL = Duration.ofHours(1);

  private static final Duration PENDING_TTL = Duration.ofHours(24);

  static CsrState of(CertificateSigningRequest request) {
    CertificateSigningRequestStatus status = request.getStatus();
    String certificate = status == null ? null : status.getCertificate();
    return new CsrState(
        Timestamps.parse(request.getMetadata().getCreationTimestamp()),
        status == null ? List.of() : status.getConditions(),
        certificate != null && !certificate.isEmpty());
  }

  private Optional<CertificateSigningRequestCondition> condition(String type) {
    return conditions.stream()
        .filter(each -> each.getType().equals(type) && !"False".equals(each.getStatus()))
        .findFirst();
  }

  boolean isPending() {
    return !isIssued && conditions.isEmpty();
  }

  boolean needsSigning() {
    return !isIssued
        && condition(APPROVED).isPresent()
        && condition(DENIED).isEmpty()
        && condition(FAILED).isEmpty();
  }

  /** Returns when the CSR should be deleted. */
  Optional<Instant> deleteAt() {
    if (conditions.isEmpty()) {
      return created.map(time -> time.plus(PENDING_TTL));
    }
    if (needsSigning()) {
      return condition(APPROVED)
          .flatMap(each -> Timestamps.parse(each.getLastUpdateTime()))
          .map(time -> time.plus(PENDING_TTL));
    }
    return condition(DENIED)
        .or(() -> condition(FAILED))
        .or(() -> isIssued ? condition(APPROVED) : Optional.empty())
        .flatMap(each -> Timestamps.parse(each.getLastUpdateTime()))
        .map(decided -> decided.plus(DECIDED_TTL));
  }
}
