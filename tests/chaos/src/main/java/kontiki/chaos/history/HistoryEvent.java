package kontiki.chaos.history;

/**
 * One line of a history. Lines are in real-time order: an invocation is recorded before the request
 * is sent, and a return after the response arrives. {@code nanos} is the time since the start of
 * the run and does not define the order.
 */
public sealed interface HistoryEvent {

  long nanos();

  /**
   * The first line: the seed of the schedule, and the wall-clock time in epoch milliseconds (0 if
   * not recorded), which is used to correlate member logs.
   */
  record Started(long nanos, long seed, String description, long epochMillis)
      implements HistoryEvent {}

  /** A client (a "process", which runs one operation at a time) sent a request. */
  record Invoked(long nanos, int process, ClientOperation operation) implements HistoryEvent {}

  /** The client's pending operation completed. */
  record Returned(long nanos, int process, OperationOutcome outcome) implements HistoryEvent {}

  /** A fault was injected or reverted. */
  record Faulted(long nanos, String fault) implements HistoryEvent {}

  /** A watch on all keys of the run was opened at a start revision. */
  record WatchOpened(long nanos, int watch, long fromRevision, String endpoint)
      implements HistoryEvent {}

  record WatchSaw(long nanos, int watch, Change change) implements HistoryEvent {}

  /** A progress notification: every change up to this revision has been sent on this watch. */
  record WatchProgressed(long nanos, int watch, long revision) implements HistoryEvent {}

  record WatchClosed(long nanos, int watch, String reason) implements HistoryEvent {}

  /** One entry of the store's change log, read after all faults were healed. */
  record Logged(long nanos, Change change) implements HistoryEvent {}

  /** The change log is complete from revision 2 up to this revision. */
  record LogEnded(long nanos, long revision) implements HistoryEvent {}

  /**
   * A container process of a pod was observed on its node from {@code fromNanos} to {@code nanos}.
   * {@code uid} distinguishes the pod from others with the same name.
   */
  record PodRan(long nanos, String pod, String uid, long fromNanos) implements HistoryEvent {}
}
