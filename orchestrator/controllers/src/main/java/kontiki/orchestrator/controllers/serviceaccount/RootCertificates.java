package kontiki.orchestrator.controllers.serviceaccount;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.TextFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The CA bundle that pods use to verify the API server. Notifies listeners when a CA rotation
 * changes it. Thread-safe.
 */
public final class RootCertificates {
  private static final Logger LOG = LoggerFactory.getLogger(RootCertificates.class);

  /** How often the file is checked for changes. */
  private static final Duration LOOK = Duration.ofSeconds(1);

  private final List<Runnable> readers = new CopyOnWriteArrayList<>();
  private volatile String pem;

  public RootCertificates(String pem) {
    this.pem = pem;
  }

  /** Loads the bundle from a file and keeps polling the file for changes. */
  public static RootCertificates following(Path file) throws IOException {
    RootCertificates certificates = new RootCertificates(TextFiles.readPem(file));
    Thread.ofVirtual().name("root-certificates").start(() -> certificates.follow(file));
    return certificates;
  }

  String pem() {
    return pem;
  }

  /** Registers a listener, which runs after each change on the thread that detected it. */
  void onChange(Runnable reader) {
    readers.add(reader);
  }

  /** Replaces the bundle and notifies the listeners if it changed. */
  public void change(String other) {
    if (!other.equals(pem)) {
      pem = other;
      readers.forEach(Runnable::run);
    }
  }

  private void follow(Path file) {
    String refused = "";
    try {
      while (true) {
        Thread.sleep(LOOK);
        try {
          String text = TextFiles.readPem(file);
          if (!text.equals(pem) && !Pem.certificates(text, file.toString()).isEmpty()) {
            change(text);
            LOG.info("event=root-certificates-changed file={}", file);
          }
          refused = "";
        } catch (IOException | PkiException unusable) {
          String reason = String.valueOf(unusable.getMessage());
          if (!reason.equals(refused)) {
            refused = reason;
            LOG.warn("event=root-certificates-kept file={} reason=\"{}\"", file, reason);
          }
        }
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }
}
