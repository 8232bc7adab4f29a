package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;

/** Makes each failed write show on an object once, with a specific reason where there is one. */
public final class FailureEvents {
  /** Travels with a failure up to the work loop. */
  private static final class Reported extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Reported() {
      super("recorded as an event", null, false, false);
    }
  }

  private FailureEvents() {}

  /** Records a Warning event, unless the failure is one that a retry or a deletion resolves. */
  public static void warn(
      Events events, HasMetadata object, String reason, String message, ApiException failure) {
    if (!failure.isNamespaceTerminating() && failure.code() != 409) {
      events.warning(object, reason, message);
      failure.addSuppressed(new Reported());
    }
  }

  /**
   * Records {@code ReconcileFailed} if the API server refused a request, and no event says so yet.
   * Status 500 counts, since it is how a webhook that is down refuses.
   */
  public static void warnIfUnreported(
      Events events, HasMetadata object, String controller, ApiException failure) {
    if (Set.of(400, 403, 413, 422, 500).contains(failure.code())
        && Stream.of(failure.getSuppressed()).noneMatch(Reported.class::isInstance)) {
      warn(
          events,
          object,
          FailureReportingReconciler.REASON,
          "The %s controller sent a request that was rejected: %s"
              .formatted(controller, failure.getMessage()),
          failure);
    }
  }
}
