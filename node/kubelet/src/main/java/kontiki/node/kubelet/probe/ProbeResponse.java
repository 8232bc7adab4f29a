package kontiki.node.kubelet.probe;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The parts of an HTTP response that a probe needs. An absent Location header is empty. */
record ProbeResponse(int status, String location) {
  /** Longer lines are truncated. The socket limits the total number of bytes read. */
  private static final int MAX_LINE = 8 << 10;

  /** A probe reads at most this much of the body, as in Kubernetes. */
  private static final int MAX_BODY = 10 << 10;

  private static final int BUFFER_BYTES = 1024;
  private static final Set<String> HEADERS =
      Set.of("location", "content-length", "transfer-encoding");

  /** Reads up to the end of the body, or {@link #MAX_BODY} of it, and skips interim responses. */
  static ProbeResponse read(InputStream socket) throws IOException {
    InputStream in = new BufferedInputStream(socket, BUFFER_BYTES);
    while (true) {
      String[] words = line(in).split(" ", 3);
      if (words.length < 2 || !words[0].startsWith("HTTP/") || !words[1].matches("\\d{3}")) {
        throw new IOException("malformed HTTP response");
      }
      int status = Integer.parseInt(words[1]);
      Map<String, String> headers = headers(in);
      if (status >= 200 || status == 101) {
        if (status >= 200 && status != 204 && status != 304) {
          skipBody(in, headers);
        }
        return new ProbeResponse(status, headers.getOrDefault("location", ""));
      }
    }
  }

  private static Map<String, String> headers(InputStream in) throws IOException {
    Map<String, String> headers = new HashMap<>();
    for (String line = line(in); !line.isEmpty(); line = line(in)) {
      String[] parts = line.split(":", 2);
      String name = parts[0].toLowerCase(Locale.ROOT);
      if (parts.length == 2 && HEADERS.contains(name)) {
        headers.putIfAbsent(name, parts[1].strip());
      }
    }
    return headers;
  }

  private static void skipBody(InputStream in, Map<String, String> headers) throws IOException {
    if ("chunked".equalsIgnoreCase(headers.get("transfer-encoding"))) {
      for (long left = MAX_BODY; ; line(in)) {
        long size = size(line(in).split(";", 2)[0].strip(), 16);
        in.skipNBytes(Math.min(size, left));
        left -= size;
        if (size == 0 || left <= 0) {
          return;
        }
      }
    }
    String length = headers.get("content-length");
    if (length == null) {
      in.readNBytes(MAX_BODY);
    } else {
      in.skipNBytes(Math.min(size(length, 10), MAX_BODY));
    }
  }

  private static long size(String digits, int radix) throws IOException {
    if (digits.isEmpty()
        || digits.length() > 15
        || digits.chars().anyMatch(c -> Character.digit(c, radix) < 0)) {
      throw new IOException("malformed length in HTTP response");
    }
    return Long.parseLong(digits, radix);
  }

  private static String line(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new EOFException();
      }
      if (c != '\r' && line.length() < MAX_LINE) {
        line.append((char) c);
      }
    }
    return line.toString();
  }
}
