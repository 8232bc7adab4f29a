package kontiki.orchestrator.junit;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.apiserver.fairness.FlowControlDefaults;
import kontiki.orchestrator.client.Json;
import kontiki.pki.ca.internal.x509.CertificateAuthority;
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
    // Netty's JFR events are slow to load. Shading renames this property, so the user's Netty
    // does not read it.
    System.setProperty("io.netty.jfr.enabled", "false");
    inBackground(CertificateAuthority::newKeys);
    inBackground(ClassPreloader::loadModels);
    inBackground(ClassPreloader::loadSchemas);
    // SLF4J prints a warning if another thread logs while it initializes.
    var _ = LoggerFactory.getILoggerFactory();
    inBackground(ClassPreloader::loadTransport);
  }

  private static void inBackground(Runnable task) {
    var _ = Thread.ofPlatform().daemon().name("kontiki-preload").start(task);
  }

  /** The informers decode these kinds even in an empty cluster. */
  private static void loadModels() {
    for (Class<?> type :
        List.of(Namespace.class, Service.class, ClusterRole.class, ServiceAccount.class)) {
      Json.write(Json.read("{}".getBytes(StandardCharsets.UTF_8), type));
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
