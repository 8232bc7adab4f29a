package kontiki.orchestrator.apiserver.storage;

/**
 * Holds the ID of the request that the current thread is serving. The request chain binds it, and
 * it is sent to the datastore as gRPC metadata so that a request can be traced across components.
 */
public final class CurrentRequestId {
  public static final ScopedValue<String> REQUEST_ID = ScopedValue.newInstance();

  private CurrentRequestId() {}
}
