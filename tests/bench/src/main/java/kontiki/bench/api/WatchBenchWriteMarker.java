package kontiki.bench.api;

import java.nio.ByteBuffer;

/**
 * Formats and detects the marker that identifies a write in a watch stream. It is the same text in
 * JSON and protobuf: a tilde, then the writer, sequence number and send time, in {@link #DIGITS}
 * digits. An instance scans the raw bytes of one watch without decoding them.
 */
final class WatchBenchWriteMarker {
  static final int MAX_WRITERS = 1_000;

  private static final char MARK = '~';
  private static final int DIGITS = 32;
  private static final long NUMBERS = 1_000_000_000_000L;
  private static final int TIME_DIGITS = 17;
  private static final long START = System.nanoTime();

  /** Receives the markers that are found. */
  interface Listener {
    void onMarker(int writer, long number, long sentNanos);
  }

  private final Listener listener;
  private int digits = -1;
  private long writerAndNumber;
  private long time;

  WatchBenchWriteMarker(Listener listener) {
    this.listener = listener;
  }

  /** Returns the nanoseconds since this class was initialized. */
  static long now() {
    return System.nanoTime() - START;
  }

  static String text(int writer, long number, long sentNanos) {
    return "%c%03d%012d%017d".formatted(MARK, writer, number, sentNanos);
  }

  /** Scans the next chunk. A marker may span chunks. */
  void read(ByteBuffer chunk) {
    for (int i = chunk.position(); i < chunk.limit(); i++) {
      byte value = chunk.get(i);
      if (digits >= 0 && value >= '0' && value <= '9') {
        appendDigit(value - '0');
      } else {
        digits = value == MARK ? 0 : -1;
        writerAndNumber = 0;
        time = 0;
      }
    }
  }

  private void appendDigit(int digit) {
    if (digits < DIGITS - TIME_DIGITS) {
      writerAndNumber = writerAndNumber * 10 + digit;
    } else {
      time = time * 10 + digit;
    }
    digits++;
    if (digits == DIGITS) {
      digits = -1;
      listener.onMarker((int) (writerAndNumber / NUMBERS), writerAndNumber % NUMBERS, time);
    }
  }
}
