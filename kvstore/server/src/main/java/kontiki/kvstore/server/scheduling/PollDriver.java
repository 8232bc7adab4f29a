package kontiki.kvstore.server.scheduling;

/** Calls a component's poll function, one call at a time. Thread-safe; no method blocks. */
public interface PollDriver {
  /** The result of a poll function that needs no timer. */
  long UNTIL_WOKEN = Long.MAX_VALUE;

  void start();

  /** Causes a poll that starts after this call. Repeated calls are coalesced. */
  void wake();

  /** Stops after a last poll. */
  void stop();
}
