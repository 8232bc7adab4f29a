package kontiki.orchestrator.apiserver.cache;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.UndecodableValueException;
import kontiki.orchestrator.apiserver.storage.UnreadableValue;

/** Collects the stored entries of one resource as objects and unreadable values. One thread. */
final class DecodedEntries {
  private final SelectorFieldExtractor index;
  private final List<CachedObject> objects = new ArrayList<>();
  private final List<UnreadableValue> unreadable = new ArrayList<>();

  DecodedEntries(SelectorFieldExtractor index) {
    this.index = index;
  }

  void add(Storage.Entry entry) {
    try {
      objects.add(CachedObject.of(entry, index));
    } catch (UndecodableValueException e) {
      unreadable.add(e.value());
    }
  }

  WatchCache.Snapshot at(long revision) {
    return new WatchCache.Snapshot(objects, revision, unreadable);
  }
}
