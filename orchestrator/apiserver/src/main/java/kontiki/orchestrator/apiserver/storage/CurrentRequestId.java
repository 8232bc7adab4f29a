package kontiki.orchestrator.apiserver.storage;

import kontiki.kvstore.api.RequestId;

/**
 * Holds the ID of the request that the current thread is serving. The request chain binds it, and
 * it is sent to the datastore as gRPC metadata so that a request can be traced across components.
 */
public final class CurrentRequestId {
  public static final ScopedValue<String> REQUEST_ID = ScopedValue.newInstance();

  private CurrentRequestId() {}

  /** Returns whether a client-supplied ID is one that the datastore will also log. */
  public static boolean isUsable(String id) {
    return RequestId.isUsable(id);
  }
}
