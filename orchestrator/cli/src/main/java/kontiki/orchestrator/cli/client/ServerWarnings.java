package kontiki.orchestrator.cli.client;

import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import kontiki.pki.ca.TerminalWriter;
import kontiki.pki.transport.Headers;

/** Decodes and prints the Warning headers (RFC 7234) of an API server. */
public final class ServerWarnings {
  private static final Pattern WARNING =
      Pattern.compile("(\\d{3}) \\S+ \"((?:[^\"\\\\]++|\\\\.)*+)\"");
  private static final int MAX_REMEMBERED = 1000;

  private ServerWarnings() {}

  /** Returns a thread-safe printer that skips repeated warnings, as kubectl does. */
  public static Consumer<String> printer(PrintWriter err) {
    Set<String> printed = ConcurrentHashMap.newKeySet();
    return text -> {
      if (printed.size() < MAX_REMEMBERED ? printed.add(text) : !printed.contains(text)) {
        err.println("Warning: " + TerminalWriter.escape(text));
        err.flush();
      }
    };
  }

  /** Returns the texts with code 299. A proxy may have joined several into one header. */
  static List<String> decode(List<String> headers) {
    return headers.stream()
        .flatMap(header -> WARNING.matcher(header).results())
        .filter(warning -> warning.group(1).equals("299") && !warning.group(2).isEmpty())
        .map(warning -> Headers.decodeText(warning.group(2).replaceAll("\\\\(.)", "$1")))
        .toList();
  }
}
