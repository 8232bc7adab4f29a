package kontiki.orchestrator.junit;

import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.apiserver.fairness.FlowControlDefaults;
import kontiki.pki.ca.SelfSignedCertificates;
import kontiki.pki.transport.EventLoops;
import org.slf4j.LoggerFactory;

/**
 * Initializes the libraries concurrently. The first start in a JVM spends most of its time loading
 * classes, which the components would otherwise do one after another.
 */
final class ClassPreloader {
  private static final AtomicBoolean STARTED = new AtomicBoolean();

  private ClassPreloader() {}

  /** Starts the background threads, on the first call only. */
  static void start() {
    if (STARTED.getAndSet(true)) {
      return;
    }
    // Netty's JFR events are slow to load, and looking for native code prints a warning. Shading
    // renames these properties, so the user's Netty does not read them.
    System.setProperty("io.netty.transport.noNative", "true");
    System.setProperty("io.netty.handler.ssl.noOpenSsl", "true");
    System.setProperty("io.netty.jfr.enabled", "false");
    inBackground(SelfSignedCertificates::newKeys);
    inBackground(ClassPreloader::loadTls);
    inBackground(ClassPreloader::loadSchemas);
    // SLF4J prints a warning if another thread logs while it initializes.
    var _ = LoggerFactory.getILoggerFactory();
    inBackground(ClassPreloader::loadTransport);
  }

  private static void inBackground(Runnable task) {
    var _ = Thread.ofPlatform().daemon().name("kontiki-preload").start(task);
  }

  /** Builds an HTTP client and the first message of a handshake, but opens no connection. */
  private static void loadTls() {
    try {
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, new TrustManager[0], null);
      SSLEngine engine = tls.createSSLEngine();
      engine.setUseClientMode(true);
      engine.wrap(
          ByteBuffer.allocate(0), ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
      HttpClient.newBuilder().sslContext(tls).build().close();
    } catch (GeneralSecurityException | SSLException e) {
      throw new IllegalStateException("this JDK does not support TLS", e);
    }
  }

  private static void loadSchemas() {
    ResourceCatalog.builtin();
    FlowControlDefaults.read();
  }

  private static void loadTransport() {
    EventLoops.group();
  }
}
