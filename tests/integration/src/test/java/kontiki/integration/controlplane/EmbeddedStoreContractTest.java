package kontiki.integration.controlplane;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.storage.EtcdStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.StorageContract;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the API server's storage contract tests against Kontiki's own datastore. */
@Tag("long")
class EmbeddedStoreContractTest extends StorageContract {
  @TempDir static Path directory;

  private static final AtomicInteger COUNT = new AtomicInteger();
  private static ComponentProcess store;
  private static EtcdStorage storage;

  private String prefix = "";

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    PkiDirectory pki = EtcdProcess.createPki(directory);
    store =
        ComponentProcess.start(
            directory, "info", SingleMemberFlags.flags(directory.resolve("store"), pki));
    URI endpoint = URI.create("https://127.0.0.1:" + store.port("listening address="));
    storage = EtcdProcess.connect(List.of(endpoint), pki);
  }

  @AfterAll
  static void stop() {
    if (storage != null) {
      storage.close();
    }
    if (store != null) {
      store.close();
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
