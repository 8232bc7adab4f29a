package kontiki.pki.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import kontiki.pki.transport.internal.tls.TlsMaterial;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the peers of open connections again whenever an identity's files change, so that requests
 * need no check. The connection of a revoked peer is closed. A client whose CA was removed keeps
 * its streams, so that a CA rotation interrupts nothing, but cannot start new requests.
 *
 * <p>Thread-safe. One virtual thread polls the files while there are connections.
 */
final class PeerCertificateMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(PeerCertificateMonitor.class);

  private static final Duration INTERVAL = TlsIdentity.RECHECK.dividedBy(2);

  /** Lets requests in progress finish, because components' own certificates are revoked too. */
  private static final long GRACE_MILLIS = 1_000;

  /**
   * @param checkedWith the generation under which the peer was last checked
   */
  private record Connection(TlsMaterial checkedWith, Runnable refuseNewRequests) {}

  private final TlsIdentity identity;
  private final Map<Channel, Connection> connections = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private boolean isPolling;

  PeerCertificateMonitor(TlsIdentity identity) {
    this.identity = identity;
  }

  /**
   * Monitors a connection until it closes. Call it before creating the TLS handler, so that a
   * reload during the handshake is noticed.
   *
   * @param refuseNewRequests runs on the channel's event loop, possibly more than once
   */
  void watch(Channel channel, Runnable refuseNewRequests) {
    connections.put(channel, new Connection(identity.material(), refuseNewRequests));
    var _ = channel.closeFuture().addListener(_ -> connections.remove(channel));
    synchronized (this) {
      if (!isPolling) {
        isPolling = true;
        Thread.ofVirtual().name("peer-certificates").start(this::poll);
      }
    }
  }

  private synchronized boolean continuesPolling() {
    isPolling = !connections.isEmpty();
    return isPolling;
  }

  private void poll() {
    try {
      do {
        Thread.sleep(INTERVAL);
        checkAll();
      } while (continuesPolling());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void checkAll() {
    try {
      connections.forEach((channel, connection) -> check(channel, connection, identity.material()));
    } catch (RuntimeException failure) {
      // Later revocations depend on this thread.
      LOG.error("cannot check the certificates of open connections, will retry", failure);
    }
  }

  private void check(Channel channel, Connection connection, TlsMaterial material) {
    if (material.generation() <= connection.checkedWith.generation()) {
      return;
    }
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null || !tls.handshakeFuture().isSuccess()) {
      return;
    }
    X509Certificate[] chain =
        ServerChannelInitializer.certificates(tls.engine().getSession())
            .toArray(X509Certificate[]::new);
    if (chain.length == 0) {
      connections.remove(channel);
      return;
    }
    connections.replace(channel, new Connection(material, connection.refuseNewRequests));
    try {
      material.admission().check(chain);
    } catch (CertificateException revoked) {
      LOG.info(
          "closing a connection: remote={} reason=\"{}\"",
          channel.remoteAddress(),
          revoked.getMessage());
      var _ =
          channel.eventLoop().schedule(() -> close(channel), GRACE_MILLIS, TimeUnit.MILLISECONDS);
      channel.eventLoop().execute(connection.refuseNewRequests);
      return;
    }
    // A full check at each reload would also reject every client after a step of the clock.
    if (!material.anchors().containsAll(connection.checkedWith.anchors())
        && !isTrustedClient(chain, material)) {
      channel.eventLoop().execute(connection.refuseNewRequests);
    }
  }

  private static boolean isTrustedClient(X509Certificate[] chain, TlsMaterial material) {
    try {
      material.trust().checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
      return true;
    } catch (CertificateException untrusted) {
      return false;
    }
  }

  /** Bypasses all handlers, because a peer can delay a graceful close by not reading. */
  private static void close(Channel channel) {
    ChannelHandlerContext first = channel.pipeline().firstContext();
    var _ = first == null ? channel.close() : first.close();
  }
}
