package kontiki.orchestrator.apiserver.encryption;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kontiki.orchestrator.apiserver.reload.ReloadableReference;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.StorageException;
import kontiki.orchestrator.apiserver.storage.UndecodableValueException;
import kontiki.orchestrator.apiserver.storage.UnreadableValue;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a storage to encrypt values on write and decrypt them on read, according to the encryption
 * configuration. A value that cannot be decrypted is never skipped. Reading its key fails, while
 * lists and watches return it with its {@link Entry#readError}. Thread-safe.
 */
public final class EncryptedStorage implements Storage {
  private final Storage storage;
  private final ReloadableReference<ResourceKeyrings> encryption;

  /** Takes ownership of {@code storage}, which is closed when this instance is closed. */
  public EncryptedStorage(Storage storage, EncryptionSettings settings) {
    this.storage = storage;
    this.encryption = new ReloadableReference<>(new ResourceKeyrings(settings));
  }

  /** Switches to a new configuration. Must not be called concurrently. */
  public void use(EncryptionSettings settings) {
    encryption.replace(new ResourceKeyrings(settings));
  }

  /** Returns why values cannot currently be encrypted or decrypted, or null if they can. */
  public @Nullable String problem() {
    return encryption.get().problem();
  }

  /** Returns whether the configuration has encryption providers for the key's resource. */
  public boolean encrypts(String key) {
    return encryption.get().keyringFor(key) != EncryptionAtRestCiphers.PLAIN;
  }

  private byte[] encrypt(String key, byte[] value) {
    return encryption.get().keyringFor(key).encrypt(key, value);
  }

  /** Throws only if a KMS plugin is unavailable, which says nothing about the value. */
  private Entry tryDecrypt(Entry entry) {
    String key = entry.key();
    try {
      byte[] value = encryption.get().keyringFor(key).decrypt(key, entry.value());
      return new Entry(key, value, entry.revision(), entry.createRevision());
    } catch (StorageException e) {
      if (KmsClient.isOutage(e)) {
        throw e;
      }
      var error =
          new UndecodableValueException(
              entry, UnreadableValue.Step.DECRYPTION, String.valueOf(e.getMessage()), e.getCause());
      return new Entry(key, new byte[0], entry.revision(), entry.createRevision(), error);
    }
  }

  private @Nullable Entry decrypt(@Nullable Entry entry) {
    Entry decrypted = entry == null ? null : tryDecrypt(entry);
    if (decrypted != null && decrypted.readError() != null) {
      throw decrypted.readError();
    }
    return decrypted;
  }

  private Event decrypt(Event event) {
    Entry stored = event.entry();
    if (stored == null) {
      return event;
    }
    Entry entry = tryDecrypt(stored);
    return new Event(
        entry.key(), entry.value(), entry.revision(), entry.createRevision(), entry.readError());
  }

  private WriteResult decrypt(WriteResult result) {
    return result instanceof WriteResult.Conflict conflict
        ? new WriteResult.Conflict(decrypt(conflict.current()))
        : result;
  }

  @Override
  public WriteResult create(String key, byte[] value, int ttlSeconds) {
    WriteResult result = storage.create(key, encrypt(key, value), ttlSeconds);
    // The key is taken, whether or not its value can be read.
    return result instanceof WriteResult.Conflict(Entry current) && current != null
        ? new WriteResult.Conflict(tryDecrypt(current))
        : result;
  }

  @Override
  public WriteResult replace(String key, byte[] value, long expectedRevision, int ttlSeconds) {
    return decrypt(storage.replace(key, encrypt(key, value), expectedRevision, ttlSeconds));
  }

  @Override
  public WriteResult delete(String key, long expectedRevision) {
    return decrypt(storage.delete(key, expectedRevision));
  }

  @Override
  public GetResult get(String key) {
    GetResult found = storage.get(key);
    return new GetResult(decrypt(found.entry()), found.storeRevision());
  }

  @Override
  public boolean isCurrent(String key) {
    EncryptionAtRestCiphers keyring = encryption.get().keyringFor(key);
    if (keyring == EncryptionAtRestCiphers.PLAIN) {
      return true;
    }
    Entry entry = storage.get(key).entry();
    return entry == null || keyring.isCurrent(key, entry.value());
  }

  @Override
  public Page list(String prefix, String startAfter, String last, int limit, long revision) {
    Page page = storage.list(prefix, startAfter, last, limit, revision);
    List<Entry> entries = page.entries().stream().map(this::tryDecrypt).toList();
    return new Page(entries, page.revision(), page.remaining());
  }

  @Override
  public long scan(String prefix, Consumer<Entry> each) {
    return storage.scan(prefix, entry -> each.accept(tryDecrypt(entry)));
  }

  @Override
  public long currentRevision() {
    return storage.currentRevision();
  }

  @Override
  public Watch watch(String prefix, long afterRevision, Listener listener) {
    return storage.watch(prefix, afterRevision, new DecryptingListener(listener));
  }

  @Override
  public void compact(long revision) {
    storage.compact(revision);
  }

  @Override
  public Usage usage() {
    return storage.usage();
  }

  @Override
  public void close() {
    storage.close();
    encryption.close();
  }

  /** Decrypts watch events, and fails the watch if a KMS plugin is unavailable. */
  private final class DecryptingListener implements Listener {
    private final Listener listener;
    private boolean failed;

    DecryptingListener(Listener listener) {
      this.listener = listener;
    }

    @Override
    public void changed(List<Event> events, long revision) {
      if (failed) {
        return;
      }
      List<Event> decrypted = new ArrayList<>(events.size());
      try {
        for (Event event : events) {
          decrypted.add(decrypt(event));
        }
      } catch (StorageException e) {
        failed = true;
        listener.ended(new WatchEnd.Failed(e));
        return;
      }
      listener.changed(decrypted, revision);
    }

    @Override
    public void ended(WatchEnd end) {
      if (!failed) {
        listener.ended(end);
      }
    }
  }
}
