package kontiki.chaos.report;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Reads the last lines that a member logged up to a given time. */
final class ChaosMemberLogTail {
  static final int MAX_LINES = 12;
  static final int MAX_LINE = 400;

  private static final int TIMESTAMP_SEARCH_LENGTH = 80;

  /** Matches the timestamps of Kontiki's store and of both etcd loggers. */
  private static final Pattern TIME =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)[T ](\\d\\d:\\d\\d:\\d\\d)(\\.\\d{1,9})?(Z?)");

  private ChaosMemberLogTail() {}

  /** Returns the member logs in a run directory, sorted by name. */
  static List<Path> findLogs(Path directory) throws IOException {
    try (var files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }

  /**
   * Returns the last {@value #MAX_LINES} lines logged at or before {@code epochMillis}. A line
   * without a timestamp belongs to the previous line. Invalid UTF-8 is replaced.
   */
  static List<String> tailUntil(Path log, long epochMillis) throws IOException {
    var last = new ArrayDeque<String>();
    try (var lines =
        new BufferedReader(
            new InputStreamReader(Files.newInputStream(log), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (time(line).orElse(Long.MIN_VALUE) > epochMillis) {
          break;
        }
        last.add(HtmlWriter.shorten(line, MAX_LINE));
        if (last.size() > MAX_LINES) {
          last.remove();
        }
      }
    }
    return List.copyOf(last);
  }

  private static OptionalLong time(String line) {
    var time = TIME.matcher(line).region(0, Math.min(line.length(), TIMESTAMP_SEARCH_LENGTH));
    if (!time.find()) {
      return OptionalLong.empty();
    }
    String fraction = time.group(3) == null ? "" : time.group(3);
    try {
      var local = LocalDateTime.parse(time.group(1) + "T" + time.group(2) + fraction);
      var zone = time.group(4).isEmpty() ? ZoneId.systemDefault() : ZoneOffset.UTC;
      return OptionalLong.of(local.atZone(zone).toInstant().toEpochMilli());
    } catch (DateTimeParseException noTime) {
      return OptionalLong.empty();
    }
  }
}
