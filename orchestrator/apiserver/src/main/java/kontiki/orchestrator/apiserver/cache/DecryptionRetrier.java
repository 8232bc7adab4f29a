package kontiki.orchestrator.apiserver.cache;

import java.util.List;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.UndecodableValueException;
import kontiki.orchestrator.apiserver.storage.UnreadableValue;

/**
 * Reloads the watch caches when a value may have become readable without a write, because its
 * encryption key is available again. Thread-safe.
 */
public record DecryptionRetrier(Storage storage, WatchCacheUpdater feed) {
  /** Each attempt reads from the datastore, may call a KMS plugin, and logs its failure. */
  private static final int MAX_ATTEMPTS = 10;

  /** Call it after the encryption configuration has changed. */
  public void retryAll() {
    if (!undecryptable().isEmpty()) {
      feed.reload();
    }
  }

  /** Call it periodically, because the keys of a KMS plugin change without notice. */
  public void retrySome() {
    if (undecryptable().stream().limit(MAX_ATTEMPTS).anyMatch(this::isDecryptable)) {
      feed.reload();
    }
  }

  private List<UnreadableValue> undecryptable() {
    return feed.unreadable().stream()
        .filter(value -> value.step() == UnreadableValue.Step.DECRYPTION)
        .toList();
  }

  private boolean isDecryptable(UnreadableValue value) {
    try {
      Storage.Entry entry = storage.get(value.key()).entry();
      return entry != null && entry.revision() == value.revision();
    } catch (UndecodableValueException stillUndecryptable) {
      return false;
    }
  }
}
