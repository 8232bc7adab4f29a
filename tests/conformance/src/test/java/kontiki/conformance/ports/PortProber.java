package kontiki.conformance.ports;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import kontiki.pki.ca.Pem;
import kontiki.pki.transport.TlsIdentity;

/**
 * Probes ports concurrently from inside their network namespace: in plaintext, with TLS but no
 * certificate, and with each relevant certificate from a directory. Prints one line per attempt
 * with the port, the certificate name and the paths served.
 *
 * <p>Arguments: the directory of the certificates, the cluster's PKI directory, and for each port
 * its address, its number and a comma-separated list of the sets that it accepts.
 */
final class PortProber {
  static final String NO_CERTIFICATE = "none";
  static final String PLAINTEXT = "clear";

  /** Printed instead of paths when a non-HTTP server accepts the handshake. */
  static final String ACCEPTED = "let-in";

  /** Paths that reveal information on at least one of the servers. */
  private static final List<String> PATHS =
      List.of(
          "/",
          "/metrics",
          "/metrics/targets",
          "/metrics/state",
          "/healthz",
          "/version",
          "/api/v1/secrets",
          "/pods");

  private static final Set<Integer> DENIAL_STATUSES = Set.of(401, 403, 404);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** A server that sends nothing for this long is waiting for another protocol. */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

  private static final byte[] REQUEST =
      "GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  private final TlsIdentity trust;
  private final String host;
  private final int port;

  PortProber(TlsIdentity trust, String host, int port) {
    this.trust = trust;
    this.host = host;
    this.port = port;
  }

  public static void main(String[] arguments) throws Exception {
    List<Path> cas = new ArrayList<>();
    try (DirectoryStream<Path> sets = Files.newDirectoryStream(Path.of(arguments[1]))) {
      sets.forEach(set -> cas.add(set.resolve("ca.crt")));
    }
    cas.removeIf(file -> !Files.exists(file));
    TlsIdentity trust = TlsIdentity.trusting(cas.toArray(Path[]::new));
    Path passes = Path.of(arguments[0]);
    List<Future<?>> visits = new ArrayList<>();
    try (ExecutorService executor = Executors.newCachedThreadPool()) {
      for (int i = 2; i < arguments.length; i += 3) {
        PortProber visitor =
            new PortProber(trust, arguments[i], Integer.parseInt(arguments[i + 1]));
        List<String> sets = List.of(arguments[i + 2].split(","));
        visits.add(
            executor.submit(() -> {
              visitor.probe(passes, sets);
              return sets;
            }));
      }
      for (Future<?> visit : visits) {
        visit.get();
      }
    }
  }

  private void probe(Path passes, List<String> sets) throws Exception {
    print(PLAINTEXT, servesPlaintext() ? Set.of(ACCEPTED) : Set.of());
    if (!speaksTls()) {
      return;
    }
    print(NO_CERTIFICATE, servedPaths(FixedKeyManager.NONE));
    try (DirectoryStream<Path> found = Files.newDirectoryStream(passes, "*.crt")) {
      for (Path certificate : found) {
        String name = certificate.getFileName().toString().replace(".crt", "");
        // If a port does not trust a set's valid certificate, its invalid ones need no separate
        // test.
        if (TestClientCertificates.isValid(name)
            || sets.contains(TestClientCertificates.setOf(name))) {
          Path key = certificate.resolveSibling(name + ".key");
          X509Certificate[] chain =
              Pem.certificates(Files.readString(certificate), name).toArray(X509Certificate[]::new);
          print(
              name,
              servedPaths(new FixedKeyManager(chain, Pem.privateKey(Files.readString(key), name))));
        }
      }
    }
  }

  private void print(String name, Set<String> reported) {
    System.out.println(host + " " + port + "\t" + name + "\t" + String.join(" ", reported));
  }

  private Set<String> servedPaths(FixedKeyManager shown) throws Exception {
    SSLContext context = context(shown);
    if (!isAccepted(context)) {
      return Set.of();
    }
    Set<String> reported = new TreeSet<>();
    try (HttpClient client =
        HttpClient.newBuilder().sslContext(context).connectTimeout(TIMEOUT).build()) {
      for (String path : PATHS) {
        URI uri = URI.create("https://" + host + ":" + port + path);
        HttpRequest request = HttpRequest.newBuilder(uri).timeout(TIMEOUT).build();
        int status = client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        if (!DENIAL_STATUSES.contains(status)) {
          reported.add(path);
        }
      }
      return reported;
    } catch (IOException noHttp) {
      return Set.of(ACCEPTED);
    }
  }

  private SSLContext context(FixedKeyManager shown) throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[] {shown}, new TrustManager[] {trust.trustManager()}, null);
    return context;
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket();
    socket.setSoTimeout((int) READ_TIMEOUT.toMillis());
    socket.connect(new InetSocketAddress(host, port), (int) TIMEOUT.toMillis());
    return socket;
  }

  /** Returns whether the server replies to a TLS ClientHello at all. */
  boolean speaksTls() throws Exception {
    try (Socket plain = connect();
        SSLSocket socket = over(plain, context(FixedKeyManager.NONE))) {
      socket.startHandshake();
      return true;
    } catch (SocketTimeoutException silence) {
      return false;
    } catch (IOException ended) {
      // A TLS alert counts as a reply. A timeout or a closed connection does not.
      return !(ended.getCause() instanceof SocketTimeoutException)
          && !(ended.getCause() instanceof EOFException);
    }
  }

  /**
   * Returns whether the server continues after receiving the certificate. In TLS 1.3 the client's
   * handshake is already complete by then, so only the next bytes show the result.
   */
  private boolean isAccepted(SSLContext context) throws IOException {
    try (Socket plain = connect();
        SSLSocket socket = over(plain, context)) {
      socket.startHandshake();
      socket.getOutputStream().write(REQUEST);
      var next = socket.getInputStream().read();
      return next >= -1;
    } catch (SSLException | SocketException refused) {
      return false;
    } catch (SocketTimeoutException waiting) {
      return true;
    }
  }

  private SSLSocket over(Socket plain, SSLContext context) throws IOException {
    return (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true);
  }

  /** Returns whether a plaintext request gets any response other than a demand for TLS. */
  private boolean servesPlaintext() throws IOException {
    try (Socket socket = connect()) {
      socket.getOutputStream().write(REQUEST);
      InputStream response = socket.getInputStream();
      String text = new String(response.readNBytes(12), StandardCharsets.ISO_8859_1);
      return !text.isEmpty() && !text.matches("HTTP/1\\.[01] 400");
    } catch (SocketException | SocketTimeoutException silence) {
      return false;
    }
  }
}
