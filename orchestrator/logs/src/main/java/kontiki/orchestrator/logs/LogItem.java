package kontiki.orchestrator.logs;

import java.time.Instant;

/** One line of a search response. */
public sealed interface LogItem permits LogRecord, LogItem.Progress, LogItem.Warning, LogItem.End {
  /** The search is still running, and no later record is expected to be older than {@code time}. */
  record Progress(Instant time) implements LogItem {}

  /** Why a result is incomplete. */
  enum Reason {
    /** A node did not respond, or its response stopped early. */
    NodeUnavailable,
    /** The node's kubelet has no log search. */
    NodeUnsupported,
    /** The search reached a limit on its time or size. */
    Truncated,
    /** Some lines or files could not be read. */
    LinesSkipped,
    /** A reason that a later version added. */
    Unknown
  }

  /**
   * The result is incomplete.
   *
   * @param node the node that this is about, or empty; a kubelet leaves it empty
   */
  record Warning(Reason reason, String node, String message) implements LogItem {}

  /** The last line. A response without it has failed. */
  record End() implements LogItem {}
}
