package kontiki.orchestrator.client.memory;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;

/** The body of an in-memory watch. The server appends lines, and one reader consumes them. */
final class FakeApiWatchStream extends InputStream {
  private final Deque<byte[]> lines = new ArrayDeque<>();
  private int position;
  private boolean finished;
  private boolean broken;

  synchronized void put(byte[] line) {
    if (!finished) {
      lines.add(line);
      notifyAll();
    }
  }

  /** Closes the stream normally. Buffered lines can still be read. */
  synchronized void finish() {
    finished = true;
    notifyAll();
  }

  /** Simulates a broken connection. Buffered lines are lost. */
  synchronized void abort() {
    lines.clear();
    position = 0;
    finished = true;
    broken = true;
    notifyAll();
  }

  synchronized boolean isFinished() {
    return finished;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public synchronized int read(byte[] into, int offset, int length) throws IOException {
    while (lines.isEmpty() && !finished) {
      try {
        wait();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted", e);
      }
    }
    if (broken) {
      throw new IOException("connection reset");
    }
    byte[] line = lines.peek();
    if (line == null) {
      return -1;
    }
    int count = Math.min(length, line.length - position);
    System.arraycopy(line, position, into, offset, count);
    position += count;
    if (position == line.length) {
      lines.remove();
      position = 0;
    }
    return count;
  }

  /** Also positive at the end of the stream, so that a non-blocking reader notices the end. */
  @Override
  public synchronized int available() {
    byte[] line = lines.peek();
    if (line != null) {
      return line.length - position;
    }
    return finished ? 1 : 0;
  }

  @Override
  public void close() {
    finish();
  }
}
