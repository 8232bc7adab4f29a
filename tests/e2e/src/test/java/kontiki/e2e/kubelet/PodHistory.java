package kontiki.e2e.kubelet;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.e2e.fixture.ApiProxy;
import kontiki.e2e.fixture.Documents;
import tools.jackson.databind.JsonNode;

/** Records every status of every pod, by UID. Thread-safe. */
final class PodHistory implements AutoCloseable {
  private final Map<String, List<JsonNode>> statuses = new ConcurrentHashMap<>();
  private final Set<String> deleted = ConcurrentHashMap.newKeySet();
  private final Thread watcher;

  PodHistory(ApiProxy api) {
    BufferedReader events = api.open("GET", "pods?watch=true&timeoutSeconds=86400", "").body();
    watcher = Thread.ofVirtual().start(() -> watch(events));
  }

  private void watch(BufferedReader events) {
    try (events) {
      for (String line = events.readLine(); line != null; line = events.readLine()) {
        JsonNode event = Documents.json(line);
        String uid = event.at("/object/metadata/uid").asString("");
        statuses
            .computeIfAbsent(uid, _ -> new CopyOnWriteArrayList<>())
            .add(event.at("/object/status"));
        if (event.path("type").asString("").equals("DELETED")) {
          deleted.add(uid);
        }
      }
    } catch (IOException e) {
      if (!Thread.currentThread().isInterrupted()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  List<JsonNode> statuses(String uid) {
    if (!watcher.isAlive()) {
      throw new IllegalStateException("the watch of pods has ended");
    }
    return List.copyOf(statuses.getOrDefault(uid, List.of()));
  }

  boolean isDeleted(String uid) {
    return deleted.contains(uid);
  }

  @Override
  public void close() {
    watcher.interrupt();
  }
}
