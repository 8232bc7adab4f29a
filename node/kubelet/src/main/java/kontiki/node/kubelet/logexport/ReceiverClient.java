package kontiki.node.kubelet.logexport;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import kontiki.node.kubelet.logexport.ExportException.Reason;
import kontiki.node.kubelet.logexport.LogExporter.Services;
import kontiki.pki.transport.HttpRequester;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.InsecureHttpClient;
import kontiki.pki.transport.ServerVerification;

/**
 * Sends requests to the configured receiver, and never follows a redirect. A node does not use the
 * cluster DNS, so a host such as {@code logs.monitoring.svc} is replaced with the Service's cluster
 * IP; the certificate is still verified for the name. Thread-safe.
 */
final class ReceiverClient implements AutoCloseable {
  /** Bounds a whole request, including the response body. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final Duration MAX_RETRY_AFTER = Duration.ofMinutes(5);
  private static final int MAX_RESPONSE_BYTES = 4 << 20;
  private static final int MAX_ERROR_CHARS = 300;

  record Response(int status, HttpHeaders headers, byte[] body) {
    boolean isSuccess() {
      return status / 100 == 2;
    }
  }

  private final ExportConfig config;
  private final Services services;
  private final InstantSource clock;
  private final Pattern serviceHost;
  private final HttpRequester http;
  private final Runnable closeHttp;

  ReceiverClient(ExportConfig config, Services services, InstantSource clock) {
    this.config = config;
    this.services = services;
    this.clock = clock;
    serviceHost =
        Pattern.compile(
            "([^.]+)\\.([^.]+)\\.svc(\\." + Pattern.quote(services.clusterDomain()) + ")?");
    String host = config.url().getHost();
    if (config.url().getScheme().equals("http")) {
      InsecureHttpClient client = new InsecureHttpClient();
      http = client;
      closeHttp = client::close;
    } else {
      HttpsClient client =
          serviceHost.matcher(host).matches()
              ? HttpsClient.createForServer(
                  config.identity(), new ServerVerification(host, config.caPem()))
              : HttpsClient.create(config.identity());
      http = client;
      closeHttp = client::close;
    }
  }

  /** Posts a gzipped body to the configured URL followed by {@code suffix}. */
  Response post(String suffix, String contentType, byte[] gzipped)
      throws ExportException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(resolvedUrl() + suffix))
            .header("Content-Type", contentType)
            .header("Content-Encoding", "gzip")
            .POST(HttpRequest.BodyPublishers.ofByteArray(gzipped));
    config.headers().forEach(request::header);
    FutureTask<Response> call = new FutureTask<>(() -> exchange(request.build()));
    Thread.ofVirtual().name("log-export-request").start(call);
    try {
      return call.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException slow) {
      throw new ExportException(
          Reason.UNREACHABLE, config + " did not respond within " + TIMEOUT.toSeconds() + "s");
    } catch (ExecutionException failed) {
      throw connectionFailure(failed);
    } finally {
      call.cancel(true);
    }
  }

  private Response exchange(HttpRequest request) throws IOException, InterruptedException {
    HttpResponse<InputStream> response = http.send(request);
    try (InputStream body = response.body()) {
      return new Response(
          response.statusCode(), response.headers(), body.readNBytes(MAX_RESPONSE_BYTES));
    }
  }

  private String resolvedUrl() throws ExportException {
    URI url = config.url();
    Matcher host = serviceHost.matcher(url.getHost());
    if (!host.matches()) {
      return url.toString();
    }
    String name = "the Service " + host.group(2) + "/" + host.group(1);
    String ip =
        services
            .lookup()
            .apply(host.group(2), host.group(1))
            .map(service -> service.getSpec().getClusterIP())
            .filter(clusterIp -> !clusterIp.isEmpty() && !clusterIp.equals("None"))
            .orElseThrow(() ->
                new ExportException(
                    Reason.UNREACHABLE,
                    name + " does not exist or has no cluster IP: check endpoint"));
    String port = url.getPort() < 0 ? "" : ":" + url.getPort();
    String address = ip.contains(":") ? "[" + ip + "]" : ip;
    return url.getScheme() + "://" + address + port + url.getRawPath();
  }

  private ExportException connectionFailure(ExecutionException failed) {
    Throwable last = failed;
    for (Throwable cause = failed.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof SSLException) {
        return new ExportException(
            Reason.TLS,
            "TLS with %s failed (%s): check ca.crt, tls.crt and the host name in endpoint"
                .formatted(config, printable(String.valueOf(cause.getMessage()))));
      }
      last = cause;
    }
    // The message of a protocol error quotes the response, so only the class is named.
    return new ExportException(
        Reason.UNREACHABLE,
        "cannot reach %s (%s): check endpoint, and that the receiver is running"
            .formatted(config, last.getClass().getSimpleName()));
  }

  private static String printable(String text) {
    return text.substring(0, Math.min(text.length(), MAX_ERROR_CHARS)).replaceAll("[^ -~]", "?");
  }

  /** Explains an error response. Its body is left out, because it may quote the request. */
  ExportException failure(Response response) {
    int status = response.status();
    String responded = config + " responded with status " + status;
    if (status == 401 || status == 403) {
      return new ExportException(
          Reason.CREDENTIALS, responded + ": check the credentials and their permissions");
    }
    if (isTemporary(status)) {
      return new ExportException(
          Reason.UNAVAILABLE, responded + ": check its load and health", retryAfter(response));
    }
    return new ExportException(
        Reason.REFUSED,
        status / 100 == 3
            ? responded + ": redirects are not followed, so set endpoint to the final URL"
            : responded + ", but did not accept the logs: check protocol and endpoint");
  }

  static boolean isTemporary(int status) {
    return status == 408 || status == 429 || status >= 500;
  }

  private Duration retryAfter(Response response) {
    String value = response.headers().firstValue("Retry-After").orElse("0");
    Duration wait;
    try {
      wait =
          value.matches("[0-9]{1,18}")
              ? Duration.ofSeconds(Long.parseLong(value))
              : Duration.between(
                  clock.instant(),
                  DateTimeFormatter.RFC_1123_DATE_TIME.parse(value, Instant::from));
    } catch (DateTimeParseException malformed) {
      return Duration.ZERO;
    }
    return wait.compareTo(MAX_RETRY_AFTER) > 0 ? MAX_RETRY_AFTER : wait;
  }

  @Override
  public void close() {
    closeHttp.run();
  }
}
