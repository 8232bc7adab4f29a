package kontiki.node.kubelet.probe;

/** The result of a probe or lifecycle hook. The message explains all but a plain success. */
public record ProbeOrHookResult(Outcome outcome, String message) {
  /** Messages are truncated to this many characters, because the container controls them. */
  static final int MAX_MESSAGE = 1024;

  public static final ProbeOrHookResult SUCCESS = new ProbeOrHookResult(Outcome.SUCCESS, "");

  /** The results of "Probe outcome" in the Pod lifecycle documentation. */
  public enum Outcome {
    SUCCESS,
    /** A success that is reported in an event. */
    WARNING,
    FAILURE,
    /** The check could not be run, which says nothing about the container. */
    UNKNOWN
  }

  public ProbeOrHookResult {
    message = message.substring(0, Math.min(message.length(), MAX_MESSAGE));
  }

  public static ProbeOrHookResult failure(String message) {
    return new ProbeOrHookResult(Outcome.FAILURE, message);
  }

  static ProbeOrHookResult unknown(String message) {
    return new ProbeOrHookResult(Outcome.UNKNOWN, message);
  }

  public boolean isSuccess() {
    return outcome == Outcome.SUCCESS || outcome == Outcome.WARNING;
  }
}
