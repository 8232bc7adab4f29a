package kontiki.chaos.history;

/**
 * One operation with the line numbers of its invocation and return. A call without a response
 * returns at {@link #NEVER} with an unknown outcome.
 */
public record HistoryCall(
    int process, ClientOperation operation, long invoked, long returned, OperationOutcome outcome) {

  public static final long NEVER = Long.MAX_VALUE;

  /** Returns whether this call returned before the other was invoked. */
  public boolean precedes(HistoryCall other) {
    return returned < other.invoked;
  }
}
