package kontiki.orchestrator.apiserver.cache;

import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.UndecodableValueException;
import kontiki.orchestrator.apiserver.storage.UnreadableValue;

/** A change in the datastore, with its value decoded for a watch cache. */
sealed interface DecodedEvent {
  long revision();

  record Written(CachedObject object, long revision) implements DecodedEvent {}

  record Unreadable(UnreadableValue value, long revision) implements DecodedEvent {}

  record Deleted(String key, long revision) implements DecodedEvent {}

  static DecodedEvent of(Storage.Event event, SelectorFieldExtractor index) {
    Storage.Entry entry = event.entry();
    if (entry == null) {
      return new Deleted(event.key(), event.revision());
    }
    try {
      return new Written(CachedObject.of(entry, index), event.revision());
    } catch (UndecodableValueException e) {
      return new Unreadable(e.value(), event.revision());
    }
  }
}
