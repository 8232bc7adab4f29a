package kontiki.base.files;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Calls listeners when something changes in a directory. They share one inotify instance, because
 * all of a user's processes together get only 128 by default. Thread-safe.
 */
final class DirectoryEvents {
  static final DirectoryEvents SHARED =
      new DirectoryEvents(() -> FileSystems.getDefault().newWatchService());

  interface Opener {
    WatchService open() throws IOException;
  }

  private final Opener opener;
  private final Map<WatchKey, Set<Runnable>> listeners = new HashMap<>();
  private @Nullable WatchService service;

  DirectoryEvents(Opener opener) {
    this.opener = opener;
  }

  /** Adds a listener, unless the directory already has it. The listener must not block. */
  synchronized WatchKey add(Path directory, Runnable listener) throws IOException {
    if (service == null) {
      WatchService opened = opener.open();
      Thread.ofVirtual().name("directory-events").start(() -> dispatch(opened));
      service = opened;
    }
    WatchKey key = directory.register(service, ENTRY_CREATE, ENTRY_DELETE, ENTRY_MODIFY);
    listeners.computeIfAbsent(key, _ -> new HashSet<>()).add(listener);
    return key;
  }

  synchronized void remove(WatchKey key, Runnable listener) {
    Set<Runnable> remaining = listeners.get(key);
    if (remaining != null && remaining.remove(listener) && remaining.isEmpty()) {
      listeners.remove(key);
      key.cancel();
    }
  }

  private synchronized List<Runnable> listenersOf(WatchKey key) {
    return List.copyOf(listeners.getOrDefault(key, Set.of()));
  }

  private void dispatch(WatchService source) {
    try {
      while (true) {
        WatchKey key = source.take();
        var _ = key.pollEvents();
        key.reset();
        listenersOf(key).forEach(Runnable::run);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
