package kontiki.node.kubelet.logs;

import java.util.Optional;

/**
 * A line in the CRI log format: {@code TIME STREAM TAG TEXT}. The tag is P for a partial line that
 * continues in the next, and F for a full line.
 *
 * @param timestamp as written, in RFC 3339 with nanoseconds
 * @param stream {@code stdout} or {@code stderr}
 */
public record CriLogLine(String timestamp, String stream, boolean partial, String text) {

  /** Parses a line without its newline. Returns empty if the line is malformed. */
  public static Optional<CriLogLine> parse(String line) {
    String[] parts = line.split(" ", 4);
    if (parts.length < 3) {
      return Optional.empty();
    }
    return Optional.of(
        new CriLogLine(
            parts[0], parts[1], parts[2].startsWith("P"), parts.length == 4 ? parts[3] : ""));
  }

  /** Returns the text, followed by a newline unless the line is partial. */
  public String textWithNewline() {
    return partial ? text : text + "\n";
  }
}
