package kontiki.orchestrator.apiserver.cache;

import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.StorageContract;
import org.junit.jupiter.api.AfterEach;

/** Tests that the watch cache is consistent with the underlying storage. */
class CachedStorageTest extends StorageContract {
  private static final String PREFIX = "/registry/test/things/";

  private final Storage storage = new CachedStorage(new MemoryStorage(), PREFIX);

  @AfterEach
  void close() {
    storage.close();
  }

  @Override
  protected Storage storage() {
    return storage;
  }

  @Override
  protected String prefix() {
    return PREFIX;
  }
}
