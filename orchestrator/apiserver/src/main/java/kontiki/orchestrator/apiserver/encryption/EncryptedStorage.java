package kontiki.orchestrator.apiserver.encryption;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kontiki.orchestrator.apiserver.reload.InUse;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.StorageException;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a storage to encrypt values on write and decrypt them on read, according to the encryption
 * configuration. A value that cannot be decrypted is never skipped: it causes an error that names
 * its resource. Thread-safe.
 */
public final class EncryptedStorage implements Storage {
  private final Storage storage;
  private final InUse<Encryption> encryption;

  /** Takes ownership of {@code storage}, which is closed when this instance is closed. */
  public EncryptedStorage(Storage storage, EncryptionSettings settings) {
    this.storage = storage;
    this.encryption = new InUse<>(new Encryption(settings));
  }

  /** Switches to a new configuration. Must not be called concurrently. */
  public void use(EncryptionSettings settings) {
    encryption.replace(new Encryption(settings));
  }

  /** Returns why values cannot currently be encrypted or decrypted, or null if they can. */
  public @Nullable String problem() {
    return encryption.get().problem();
  }

  private byte[] encrypted(String key, byte[] value) {
    return encryption.get().of(key).encrypt(key, value);
  }

  private byte[] decrypted(String key, byte[] value) {
    return encryption.get().of(key).decrypt(key, value);
  }

  private @Nullable Entry decrypted(@Nullable Entry entry) {
    return entry == null
        ? null
        : new Entry(entry.key(), decrypted(entry.key(), entry.value()), entry.revision());
  }

  private WriteResult decrypted(WriteResult result) {
    return result instanceof WriteResult.Conflict conflict
        ? new WriteResult.Conflict(decrypted(conflict.current()))
        : result;
  }

  @Override
  public WriteResult create(String key, byte[] value, int ttlSeconds) {
    return decrypted(storage.create(key, encrypted(key, value), ttlSeconds));
  }

  @Override
  public WriteResult replace(String key, byte[] value, long expectedRevision, int ttlSeconds) {
    return decrypted(storage.replace(key, encrypted(key, value), expectedRevision, ttlSeconds));
  }

  @Override
  public WriteResult delete(String key, long expectedRevision) {
    return decrypted(storage.delete(key, expectedRevision));
  }

  @Override
  public Lookup get(String key) {
    Lookup found = storage.get(key);
    return new Lookup(decrypted(found.entry()), found.storeRevision());
  }

  @Override
  public boolean isCurrent(String key) {
    Keyring keyring = encryption.get().of(key);
    if (keyring == Keyring.PLAIN) {
      return true;
    }
    Entry entry = storage.get(key).entry();
    return entry == null || keyring.isCurrent(key, entry.value());
  }

  @Override
  public Page list(String prefix, String startAfter, String last, int limit, long revision) {
    Page page = storage.list(prefix, startAfter, last, limit, revision);
    List<Entry> entries = page.entries().stream().map(this::decrypted).toList();
    return new Page(entries, page.revision(), page.remaining());
  }

  @Override
  public long scan(String prefix, Consumer<Entry> each) {
    return storage.scan(prefix, entry -> each.accept(decrypted(entry)));
  }

  @Override
  public long currentRevision() {
    return storage.currentRevision();
  }

  @Override
  public Watch watch(String prefix, long afterRevision, Listener listener) {
    return storage.watch(prefix, afterRevision, new Decrypting(listener));
  }

  @Override
  public void compact(long revision) {
    storage.compact(revision);
  }

  @Override
  public void close() {
    storage.close();
    encryption.close();
  }

  /** Decrypts watch events, and fails the watch at the first value that cannot be decrypted. */
  private final class Decrypting implements Listener {
    private final Listener listener;
    private boolean over;

    Decrypting(Listener listener) {
      this.listener = listener;
    }

    @Override
    public void changed(List<Event> events, long revision) {
      if (over) {
        return;
      }
      List<Event> decrypted = new ArrayList<>(events.size());
      try {
        for (Event event : events) {
          byte[] value = event.value();
          decrypted.add(
              value == null
                  ? event
                  : new Event(event.key(), decrypted(event.key(), value), event.revision()));
        }
      } catch (StorageException e) {
        over = true;
        listener.ended(new WatchEnd.Failed(e));
        return;
      }
      listener.changed(decrypted, revision);
    }

    @Override
    public void ended(WatchEnd end) {
      if (!over) {
        listener.ended(end);
      }
    }
  }
}
