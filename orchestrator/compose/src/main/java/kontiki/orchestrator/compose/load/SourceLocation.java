package kontiki.orchestrator.compose.load;

/** Where a value was written: the file, the line counted from 1, and the nearest key, if any. */
public record SourceLocation(String file, int line, String key) {
  static final SourceLocation COMMAND_LINE = new SourceLocation("the command line", 0, "");

  public String format(String message) {
    return file
        + (line == 0 ? "" : ":" + line)
        + ": "
        + (key.isEmpty() ? "" : key + ": ")
        + message;
  }

  public ComposeException error(String message) {
    return new ComposeException(format(message));
  }
}
