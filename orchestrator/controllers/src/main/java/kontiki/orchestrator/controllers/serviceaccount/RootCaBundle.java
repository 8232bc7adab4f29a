package kontiki.orchestrator.controllers.serviceaccount;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.base.files.FileWatcher;
import kontiki.pki.ca.CaChain;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The CA bundle that pods use to verify the API server. Notifies listeners when a CA rotation
 * changes it. Thread-safe.
 */
public final class RootCaBundle {
  private static final Logger LOG = LoggerFactory.getLogger(RootCaBundle.class);

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  private volatile String pem;

  public RootCaBundle(String pem) {
    this.pem = pem;
  }

  /** Loads the bundle from a file and its {@link CaChain}, and keeps watching both for changes. */
  public static RootCaBundle watching(Path file) throws IOException {
    RootCaBundle certificates = new RootCaBundle(CaChain.bundleForClients(file));
    Thread.ofVirtual().name("root-certificates").start(() -> certificates.watchFile(file));
    return certificates;
  }

  public String pem() {
    return pem;
  }

  /** Registers a listener, which runs after each change on the thread that detected it. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /** Forgets all listeners, so that controllers that have stopped can be garbage collected. */
  public void removeListeners() {
    listeners.clear();
  }

  /** Replaces the bundle and notifies the listeners if it changed. */
  public void update(String newPem) {
    if (!newPem.equals(pem)) {
      pem = newPem;
      listeners.forEach(Runnable::run);
    }
  }

  private void watchFile(Path file) {
    String lastError = "";
    try (FileWatcher watcher = new FileWatcher(List.of(file, CaChain.file(file)))) {
      while (true) {
        try {
          String text = CaChain.bundleForClients(file);
          if (!text.equals(pem) && !Pem.certificates(text, file.toString()).isEmpty()) {
            update(text);
            LOG.info("event=root-certificates-changed file={}", file);
          }
          lastError = "";
        } catch (IOException | PkiException e) {
          String reason = String.valueOf(e.getMessage());
          if (!reason.equals(lastError)) {
            lastError = reason;
            LOG.warn("event=root-certificates-kept file={} reason=\"{}\"", file, reason);
          }
        }
        watcher.await();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
