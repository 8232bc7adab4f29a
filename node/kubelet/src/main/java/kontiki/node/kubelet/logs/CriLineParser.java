package kontiki.node.kubelet.logs;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;

/**
 * Parses the header of a CRI log line, {@code TIME STREAM TAG TEXT}, without allocating. It holds
 * the result of the last call. Not thread-safe.
 */
public final class CriLineParser {
  private static final String DATE_AND_TIME = "0000-00-00T00:00:00";

  /** The length of the shortest header, such as {@code 2026-01-01T00:00:00Z stdout F}. */
  private static final int MIN_HEADER_BYTES = 29;

  /** 2200-01-01. A later time is the result of damage. */
  private static final long MAX_EPOCH_SECOND = 7_258_118_400L;

  private int date = -1;
  private long epochDay;
  private long epochSecond;
  private int nanos;
  private boolean stderr;
  private boolean partial;
  private int text;

  /** Returns the index of the first newline in the range, or {@code to} if there is none. */
  public static int lineEnd(byte[] bytes, int from, int to) {
    int at = from;
    while (at < to && bytes[at] != '\n') {
      at++;
    }
    return at;
  }

  /** Returns the start of the line that contains the index, but no less than {@code from}. */
  static int lineStart(byte[] bytes, int from, int index) {
    int at = index;
    while (at > from && bytes[at - 1] != '\n') {
      at--;
    }
    return at;
  }

  /** Parses a line without its newline, and returns whether it is well-formed. */
  public boolean parse(byte[] bytes, int from, int to) {
    if (to - from < MIN_HEADER_BYTES || !parseSeconds(bytes, from)) {
      return false;
    }
    int at = parseZone(bytes, parseFraction(bytes, from + DATE_AND_TIME.length(), to), to);
    if (at < 0 || to - at < " stdout F".length() || epochSecond < 0) {
      return false;
    }
    stderr = startsWith(bytes, at, " stderr ");
    if (!stderr && !startsWith(bytes, at, " stdout ")) {
      return false;
    }
    at += " stdout ".length();
    partial = bytes[at] == 'P';
    while (at < to && bytes[at] != ' ') {
      at++;
    }
    text = Math.min(at + 1, to);
    return epochSecond < MAX_EPOCH_SECOND;
  }

  long epochSecond() {
    return epochSecond;
  }

  public Instant time() {
    return Instant.ofEpochSecond(epochSecond, nanos);
  }

  public boolean isStderr() {
    return stderr;
  }

  public boolean isPartial() {
    return partial;
  }

  /** Returns the index at which the text starts. */
  public int text() {
    return text;
  }

  private boolean parseSeconds(byte[] bytes, int from) {
    for (int i = 0; i < DATE_AND_TIME.length(); i++) {
      char expected = DATE_AND_TIME.charAt(i);
      if (expected == '0' ? !isDigit(bytes[from + i]) : bytes[from + i] != expected) {
        return false;
      }
    }
    int year = twoDigits(bytes, from) * 100 + twoDigits(bytes, from + 2);
    int month = twoDigits(bytes, from + 5);
    int day = twoDigits(bytes, from + 8);
    if (date != year * 10_000 + month * 100 + day) {
      try {
        epochDay = LocalDate.of(year, month, day).toEpochDay();
      } catch (DateTimeException invalid) {
        return false;
      }
      date = year * 10_000 + month * 100 + day;
    }
    epochSecond =
        epochDay * 86_400
            + twoDigits(bytes, from + 11) * 3600L
            + twoDigits(bytes, from + 14) * 60L
            + twoDigits(bytes, from + 17);
    return true;
  }

  private int parseFraction(byte[] bytes, int from, int to) {
    nanos = 0;
    if (bytes[from] != '.') {
      return from;
    }
    int at = from + 1;
    for (int scale = 100_000_000; at < to && isDigit(bytes[at]); at++, scale /= 10) {
      nanos += (bytes[at] - '0') * scale;
    }
    return at;
  }

  /** Applies the zone offset, and returns the index after it or -1. */
  private int parseZone(byte[] bytes, int at, int to) {
    if (at < to && bytes[at] == 'Z') {
      return at + 1;
    }
    if (to - at < "+00:00".length() || (bytes[at] != '+' && bytes[at] != '-')) {
      return -1;
    }
    long offset = twoDigits(bytes, at + 1) * 3600L + twoDigits(bytes, at + 4) * 60L;
    epochSecond += bytes[at] == '+' ? -offset : offset;
    return at + "+00:00".length();
  }

  private static boolean startsWith(byte[] bytes, int at, String text) {
    for (int i = 0; i < text.length(); i++) {
      if (bytes[at + i] != text.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isDigit(byte value) {
    return value >= '0' && value <= '9';
  }

  private static int twoDigits(byte[] bytes, int at) {
    return (bytes[at] - '0') * 10 + bytes[at + 1] - '0';
  }
}
