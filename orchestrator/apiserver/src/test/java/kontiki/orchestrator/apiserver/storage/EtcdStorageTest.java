package kontiki.orchestrator.apiserver.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the storage contract on a real etcd. Skipped if none is installed. */
class EtcdStorageTest extends StorageContract {
  @TempDir static Path directory;

  private static final AtomicInteger COUNT = new AtomicInteger();
  private static EtcdProcess etcd;
  private static EtcdStorage storage;

  private String prefix = "";

  @BeforeAll
  static void start() throws IOException {
    Optional<Path> installed = EtcdProcess.installed();
    Assumptions.assumeTrue(
        installed.isPresent(), "skipped: no etcd on the PATH (package etcd-server)");
    PkiDirectory pki = EtcdProcess.createPki(directory);
    etcd = EtcdProcess.start(installed.get(), directory.resolve("etcd"), pki);
    storage = etcd.connect(pki);
  }

  @AfterAll
  static void stop() {
    if (etcd != null) {
      storage.close();
      etcd.close();
    }
  }

  @BeforeEach
  void choosePrefix() {
    prefix = "/registry/test/things" + COUNT.incrementAndGet() + "/";
  }

  @Test
  void refusesObjectsThatAreTooLarge() {
    assertRefusesLargeObjects();
  }

  @Override
  protected Storage storage() {
    return storage;
  }

  @Override
  protected String prefix() {
    return prefix;
  }
}
