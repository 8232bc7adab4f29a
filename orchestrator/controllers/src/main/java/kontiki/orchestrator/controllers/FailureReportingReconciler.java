package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.Optional;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.UnreadableObject;
import kontiki.orchestrator.client.WorkLoop;
import org.jspecify.annotations.Nullable;

/** Wraps a reconciler and records a Warning event on objects it cannot handle. Thread-safe. */
record FailureReportingReconciler<T extends HasMetadata>(
    String name, Store<T> store, Events events, WorkLoop.Reconcile<String> delegate)
    implements WorkLoop.Reconcile<String> {
  static final String REASON = "ReconcileFailed";

  @Override
  public @Nullable Duration reconcile(String key) throws InterruptedException {
    Optional<UnreadableObject> unreadable = store.unreadable(key);
    if (unreadable.isPresent()) {
      // The cache has an old version or none, so the controller would treat the object as deleted.
      warn(unreadable.get().metadata(), "cannot decode this object: " + unreadable.get().reason());
      return null;
    }
    try {
      return delegate.reconcile(key);
    } catch (ApiException e) {
      store.get(key).ifPresent(object -> FailureEvents.warnIfUnreported(events, object, name, e));
      throw e;
    } catch (RuntimeException | StackOverflowError e) {
      // The exception's message may quote a value of the object, so it goes only to the log.
      store
          .get(key)
          .ifPresent(object ->
              warn(
                  object,
                  "failed with "
                      + e.getClass().getSimpleName()
                      + " and will retry; its log has the details"));
      throw e;
    }
  }

  private void warn(HasMetadata object, String problem) {
    events.warning(object, REASON, "The " + name + " controller " + problem);
  }
}
