package kontiki.chaos.history;

/**
 * One operation with the line numbers of its invocation and return. A call without a response
 * returns at {@link #NEVER} with an unknown outcome.
 */
public record Call(int process, Operation operation, long invoked, long returned, Outcome outcome) {

  public static final long NEVER = Long.MAX_VALUE;

  /** Returns whether this call returned before the other was invoked. */
  public boolean precedes(Call other) {
    return returned < other.invoked;
  }
}
