package kontiki.node.kubelet.logs;

import java.io.Closeable;
import java.io.IOException;

/**
 * Reads a container log in the CRI format, {@code TIME STREAM TAG TEXT}. It holds at most one open
 * file and never waits for new lines. Not thread-safe.
 */
public interface LogReader extends Closeable {

  /** The outcome of one read. */
  sealed interface Result {}

  /**
   * The buffer starts with whole lines of one segment, each with its newline. The line at index
   * {@code i} has the position {@code start.plus(i)}.
   *
   * @param truncated whether the buffer holds only the beginning of one line that is too long
   */
  record Lines(LogPosition start, int length, boolean truncated) implements Result {}

  /**
   * Data was evicted, purged or damaged before it was read. The next read continues after it.
   *
   * @param segments how many segments were lost, in whole or in part
   */
  record Removed(long segments) implements Result {}

  /** Everything has been read. Unless the log is complete, a later read may find more. */
  record End(boolean complete) implements Result {}

  /** Reads the next lines into the buffer, which should hold at least 32 KiB. */
  Result read(byte[] buffer) throws IOException;

  /** Returns the position after everything that was read. */
  LogPosition position();
}
