package kontiki.orchestrator.apiserver.storage;

import kontiki.orchestrator.apiserver.storage.UnreadableValue.Step;
import org.jspecify.annotations.Nullable;

/** A stored value cannot be decrypted, or is not an object. The message never quotes the value. */
public final class UndecodableValueException extends StorageException {
  private static final long serialVersionUID = 1L;

  private final String key;
  private final long revision;
  private final Step step;

  public UndecodableValueException(
      Storage.Entry entry, Step step, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.key = entry.key();
    this.revision = entry.revision();
    this.step = step;
  }

  /** Omits the parser's error, because that could quote part of a Secret. */
  public static UndecodableValueException notAnObject(Storage.Entry entry) {
    return new UndecodableValueException(
        entry,
        Step.DECODING,
        "the value in the datastore is not a JSON object with metadata",
        null);
  }

  public String key() {
    return key;
  }

  /** Returns the revision at which the value was written. */
  public long revision() {
    return revision;
  }

  /** Returns what a cache needs to remember of this error. */
  public UnreadableValue value() {
    return new UnreadableValue(key, revision, step, String.valueOf(getMessage()));
  }
}
