package kontiki.node.kubelet.probe;

import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.HTTPHeader;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import kontiki.base.tls.ForeignCertificates;
import kontiki.base.tls.InsecureTrustManager;
import kontiki.orchestrator.api.value.IpAddresses;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP GET request to a container, for a probe or a hook. Redirects are followed only to the
 * same host (docs: "HTTP probes").
 *
 * @param path including the query, percent-encoded
 * @param headers keyed by canonical name
 */
record HttpProbeRequest(
    String host, int port, String path, Map<String, List<String>> headers, boolean tls) {
  private static final int MAX_REDIRECTS = 10;

  /** A request of this size fits into the socket's buffers, so that writing it does not block. */
  private static final int MAX_REQUEST_BYTES = 32 << 10;

  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

  /** The characters of a URL that need no encoding, besides letters and digits (RFC 3986). */
  private static final String URL_CHARACTERS = "-._~:/?[]@!$&'()*+,;=";

  /** Creates the request that an httpGet action describes. */
  static HttpProbeRequest of(HTTPGetAction action, String host, int port, String userAgent) {
    Map<String, List<String>> headers = new TreeMap<>();
    for (HTTPHeader header : action.getHttpHeaders()) {
      headers
          .computeIfAbsent(canonical(header.getName()), _ -> new ArrayList<>())
          .add(Objects.requireNonNullElse(header.getValue(), ""));
    }
    headers.putIfAbsent("User-Agent", List.of(userAgent));
    headers.putIfAbsent("Accept", List.of("*/*"));
    for (String name : List.of("Host", "User-Agent", "Accept")) {
      headers.computeIfPresent(name, (_, values) -> values.getFirst().isEmpty() ? null : values);
    }
    // The request has no body, so these headers are dropped.
    List.of("Content-Length", "Transfer-Encoding", "Trailer").forEach(headers::remove);
    String path = encoded(Objects.requireNonNullElse(action.getPath(), ""), StandardCharsets.UTF_8);
    return new HttpProbeRequest(
        host,
        port,
        path.startsWith("/") ? path : "/" + path,
        headers,
        "HTTPS".equals(action.getScheme()));
  }

  /** Returns a header name in Go's canonical form, such as {@code User-Agent}. */
  private static String canonical(String name) {
    char[] letters = name.toLowerCase(Locale.ROOT).toCharArray();
    for (int i = 0; i < letters.length; i++) {
      if (i == 0 || letters[i - 1] == '-') {
        letters[i] = Character.toUpperCase(letters[i]);
      }
    }
    return new String(letters);
  }

  /** Drops the fragment and percent-encodes the characters that are not allowed in a URL. */
  private static String encoded(String url, Charset charset) {
    byte[] bytes = url.split("#", 2)[0].getBytes(charset);
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < bytes.length; i++) {
      byte c = bytes[i];
      boolean escape =
          c == '%'
              && i + 2 < bytes.length
              && HexFormat.isHexDigit(bytes[i + 1])
              && HexFormat.isHexDigit(bytes[i + 2]);
      if (escape || c > 0 && (Character.isLetterOrDigit(c) || URL_CHARACTERS.indexOf(c) >= 0)) {
        text.append((char) c);
      } else {
        text.append('%').append(HexFormat.of().withUpperCase().toHexDigits(c));
      }
    }
    return text.toString();
  }

  /** Sends the request, and maps the status code of the final response to the result. */
  ProbeOrHookResult run(Duration timeout, IntFunction<ProbeOrHookResult> statusToResult) {
    for (Map.Entry<String, List<String>> header : headers.entrySet()) {
      if (hasControlCharacter(header.getKey())
          || header.getValue().stream().anyMatch(HttpProbeRequest::hasControlCharacter)) {
        return ProbeOrHookResult.unknown(
            "header \""
                + header.getKey()
                + "\" has a control character: remove it from httpHeaders");
      }
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    HttpProbeRequest current = this;
    try {
      for (int sent = 0; sent < MAX_REDIRECTS; sent++) {
        ProbeResponse response = current.send(deadline);
        HttpProbeRequest next = current.redirected(response);
        if (next == null) {
          return statusToResult.apply(response.status());
        }
        current = next;
      }
      return ProbeOrHookResult.failure(
          current.errorMessage("stopped after " + MAX_REDIRECTS + " redirects"));
    } catch (ProbeSocket.LookupTimeoutException slow) {
      return ProbeOrHookResult.unknown(current.errorMessage(slow.getMessage()));
    } catch (EOFException early) {
      return ProbeOrHookResult.failure(current.errorMessage("EOF"));
    } catch (IOException | GeneralSecurityException | IllegalArgumentException failure) {
      return ProbeOrHookResult.failure(current.errorMessage(failure.getMessage()));
    }
  }

  private static boolean hasControlCharacter(String text) {
    return text.chars().anyMatch(c -> c < ' ' && c != '\t' || c == 0x7f);
  }

  private String errorMessage(@Nullable String reason) {
    return "Get \"%s%s\": %s".formatted(origin(), path, reason);
  }

  private String origin() {
    return (tls ? "https://" : "http://") + IpAddresses.withPort(host, port);
  }

  private ProbeResponse send(long deadline) throws IOException, GeneralSecurityException {
    byte[] request = request();
    try (ProbeSocket plain = new ProbeSocket(deadline)) {
      plain.connect(host, port);
      try (Socket socket = tls ? startTls(plain) : plain) {
        socket.getOutputStream().write(request);
        socket.getOutputStream().flush();
        return ProbeResponse.read(socket.getInputStream());
      }
    }
  }

  private byte[] request() throws IOException {
    StringBuilder text = new StringBuilder("GET " + path + " HTTP/1.1\r\nHost: ");
    text.append(
        headers
            .getOrDefault(
                "Host", List.of(encoded(IpAddresses.withPort(host, port), StandardCharsets.UTF_8)))
            .getFirst());
    headers.forEach((name, values) -> {
      if (!name.equals("Host")) {
        values.forEach(value -> text.append("\r\n").append(name).append(": ").append(value));
      }
    });
    byte[] request =
        text.append("\r\nConnection: close\r\n\r\n").toString().getBytes(StandardCharsets.UTF_8);
    if (request.length > MAX_REQUEST_BYTES) {
      throw new IOException("the request is longer than " + MAX_REQUEST_BYTES + " bytes");
    }
    return request;
  }

  /** Returns the request for the redirect target, or null if there is no redirect to follow. */
  private @Nullable HttpProbeRequest redirected(ProbeResponse response) {
    if (!REDIRECTS.contains(response.status()) || response.location().isEmpty()) {
      return null;
    }
    URI currentUri =
        URI.create(origin() + path.split("\\?", 2)[0].replace("[", "%5B").replace("]", "%5D"));
    URI location = URI.create(encoded(response.location(), StandardCharsets.ISO_8859_1));
    URI targetUri = currentUri.resolve(location);
    if (targetUri.getHost() == null || !targetUri.getHost().equals(currentUri.getHost())) {
      return null;
    }
    boolean secure = "https".equalsIgnoreCase(targetUri.getScheme());
    if (!secure && !"http".equalsIgnoreCase(targetUri.getScheme())) {
      throw new IllegalArgumentException(
          "unsupported protocol scheme \"" + targetUri.getScheme() + "\"");
    }
    Map<String, List<String>> next = new TreeMap<>(headers);
    if (location.isAbsolute()) {
      next.remove("Host");
    }
    String query = targetUri.getRawQuery() == null ? "" : "?" + targetUri.getRawQuery();
    String target = targetUri.getRawPath().isEmpty() ? "/" : targetUri.getRawPath();
    int defaultPort = secure ? 443 : 80;
    return new HttpProbeRequest(
        host,
        targetUri.getPort() < 0 ? defaultPort : targetUri.getPort(),
        target + query,
        next,
        secure);
  }

  /**
   * Probes skip certificate verification (docs: "HTTP probes"), because containers bring their own
   * certificates.
   */
  private Socket startTls(Socket plain) throws IOException, GeneralSecurityException {
    SSLContext context = ForeignCertificates.clientContext(null, new InsecureTrustManager());
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true);
    socket.startHandshake();
    return socket;
  }
}
