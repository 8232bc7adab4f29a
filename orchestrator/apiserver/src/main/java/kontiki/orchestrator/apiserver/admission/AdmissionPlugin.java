package kontiki.orchestrator.apiserver.admission;

/**
 * An admission plugin, which can mutate or reject writes. It rejects by throwing a {@link
 * kontiki.orchestrator.apiserver.status.StatusException}. Thread-safe.
 */
public interface AdmissionPlugin {

  /** May mutate the object. Runs before validation. */
  default void admit(AdmissionRequest request) {}

  /** May reject the object. Runs after validation. */
  default void validate(AdmissionRequest request) {}
}
