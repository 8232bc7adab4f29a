package kontiki.kvstore.server.peer;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import kontiki.kvstore.server.telemetry.LogRateLimiter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a peer connects from an address that its certificate is valid for, by etcd's rules:
 * the address is an IP SAN, a DNS SAN resolves to it, or its own name matches a DNS SAN. A
 * certificate with neither kind of SAN passes. Thread-safe.
 */
public final class PeerAddressVerifier {
  private static final Logger LOG = LoggerFactory.getLogger(PeerAddressVerifier.class);
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;
  private static final int MAX_LOOKUPS = 16;
  private static final CompletableFuture<Boolean> ADMITTED =
      CompletableFuture.completedFuture(true);

  /** What happens to a peer that fails the check. */
  public enum Mode {
    SKIP,
    WARN,
    REJECT
  }

  private final Mode mode;
  private final Semaphore lookups = new Semaphore(MAX_LOOKUPS);
  private final LogRateLimiter warnings = new LogRateLimiter(1);

  public PeerAddressVerifier(Mode mode) {
    this.mode = mode;
  }

  /** Completes with whether to serve the connection. Does not block. */
  CompletableFuture<Boolean> admit(SocketAddress remote, SSLSession session) {
    if (mode == Mode.SKIP || !(remote instanceof InetSocketAddress socket)) {
      return ADMITTED;
    }
    CompletableFuture<Boolean> matches;
    try {
      matches = verify((X509Certificate) session.getPeerCertificates()[0], socket.getAddress());
    } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
      LOG.warn("cannot read the certificate of a peer remote={}", remote, e);
      matches = CompletableFuture.completedFuture(false);
    }
    return mode == Mode.WARN ? ADMITTED : matches;
  }

  private CompletableFuture<Boolean> verify(X509Certificate certificate, InetAddress address)
      throws CertificateParsingException {
    List<String> addresses = sans(certificate, IP_ADDRESS);
    List<String> names = sans(certificate, DNS_NAME);
    if ((addresses.isEmpty() && names.isEmpty())
        || addresses.stream().map(InetAddress::ofLiteral).anyMatch(address::equals)) {
      return ADMITTED;
    }
    if (!lookups.tryAcquire()) {
      return CompletableFuture.completedFuture(false);
    }
    // A lookup would occupy the carrier of a virtual thread.
    Executor thread = Thread.ofPlatform().name("peer-dns").daemon()::start;
    return CompletableFuture.supplyAsync(() -> isInDns(names, address), thread)
        .whenComplete((matches, _) -> {
          lookups.release();
          if (!Boolean.TRUE.equals(matches) && warnings.tryAcquire(System.nanoTime()) >= 0) {
            LOG.warn(
                "{} a peer whose address is not in its certificate; add the address to the SANs, or"
                    + " set --peer-skip-client-san-verification remote={} ip_sans={} dns_sans={}",
                mode == Mode.WARN ? "accepted" : "rejected",
                address.getHostAddress(),
                addresses,
                names);
          }
        });
  }

  private static List<String> sans(X509Certificate certificate, int type)
      throws CertificateParsingException {
    return Stream.ofNullable(certificate.getSubjectAlternativeNames())
        .flatMap(Collection::stream)
        .filter(san -> san.getFirst().equals(type))
        .map(san -> String.valueOf(san.get(1)))
        .toList();
  }

  private static boolean isInDns(List<String> names, InetAddress address) {
    return names.stream()
        .anyMatch(name ->
            name.startsWith("*.")
                ? isInDomain(name.substring(1), address)
                : resolvesTo(name, address));
  }

  /** The JDK returns the address itself, unless it has a PTR record that resolves back to it. */
  private static boolean isInDomain(String suffix, InetAddress address) {
    String name = address.getCanonicalHostName();
    return !name.equals(address.getHostAddress()) && name.endsWith(suffix);
  }

  private static boolean resolvesTo(String name, InetAddress address) {
    try {
      return List.of(InetAddress.getAllByName(name)).contains(address);
    } catch (UnknownHostException e) {
      LOG.debug("cannot resolve the SAN of a peer name={}", name, e);
      return false;
    }
  }
}
