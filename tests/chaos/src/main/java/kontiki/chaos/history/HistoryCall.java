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

  /** Formats the line numbers as an editor shows them: {@code 3-7}, or {@code 3-open}. */
  public String lines() {
    return (invoked + 1) + "-" + (returned == NEVER ? "open" : Long.toString(returned + 1));
  }
}
