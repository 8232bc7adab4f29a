package kontiki.node.kubelet.pod;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.orchestrator.client.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checkpoints the node's pods and the objects they reference, so that a kubelet that starts while
 * the API server is unreachable can keep running them. The files are on a tmpfs, because Secrets
 * must never be written to disk. The tmpfs is mounted only while the node has pods. Thread-safe.
 */
public final class PodCheckpointStore {
  private static final Logger LOG = LoggerFactory.getLogger(PodCheckpointStore.class);
  private static final String PODS = "pods";

  private final Path directory;
  private final Mounter mounts;

  /** Cached, because checking requires reading the host's whole mount table. */
  @GuardedBy("this")
  private boolean mounted;

  private boolean closed;

  public PodCheckpointStore(Path directory, Mounter mounts) {
    this.directory = directory;
    this.mounts = mounts;
  }

  /** Returns the pods that were last known to be assigned to the node. */
  public List<Pod> pods() {
    return List.copyOf(all(PODS, Pod.class).values());
  }

  public void savePod(Pod pod) {
    put(PODS, pod.getMetadata().getUid(), pod);
  }

  /** Removes a pod's checkpoint. Removing the last pod discards the whole store. */
  public synchronized void removePod(String uid) {
    remove(PODS, uid);
    try {
      if (DirectoryListing.of(directory.resolve(PODS)).isEmpty()) {
        mounted = false;
        mounts.unmountBelow(directory);
      }
    } catch (IOException busy) {
      LOG.warn("path={} event=unmount-failed error={}", directory, busy.toString());
    }
  }

  /** Ignores later writes, which a watch event in flight could otherwise make after shutdown. */
  public synchronized void close() {
    closed = true;
  }

  /** Stores the latest value. If the write fails, the next kubelet must fetch the value again. */
  synchronized void put(String kind, String key, Object value) {
    if (closed) {
      return;
    }
    try {
      Path file = file(kind, key);
      if (!mounted || Files.notExists(file.getParent())) {
        Files.createDirectories(directory);
        if (mounts.mountForSecrets(directory)) {
          Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        }
        Files.createDirectories(file.getParent());
        mounted = true;
      }
      Path temp = directory.resolve("new");
      Files.write(temp, Json.write(Map.of("key", key, "value", value)));
      Files.move(temp, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException failure) {
      LOG.warn(
          "kind={} key={} event=checkpoint-write-failed error={}", kind, key, failure.toString());
    }
  }

  synchronized void remove(String kind, String key) {
    try {
      Files.deleteIfExists(file(kind, key));
    } catch (IOException failure) {
      LOG.warn(
          "kind={} key={} event=checkpoint-delete-failed error={}", kind, key, failure.toString());
    }
  }

  /** Returns all values of a kind, by key. */
  synchronized <T> Map<String, T> all(String kind, Class<T> type) {
    Map<String, T> values = new LinkedHashMap<>();
    try {
      for (Path file : DirectoryListing.of(directory.resolve(kind))) {
        Map<?, ?> entry = Json.read(Files.readAllBytes(file), Map.class);
        values.put(
            String.valueOf(entry.get("key")),
            Json.read(Json.write(Objects.requireNonNull(entry.get("value"))), type));
      }
    } catch (IOException unreadable) {
      LOG.warn("kind={} event=checkpoint-read-failed error={}", kind, unreadable.toString());
    }
    return values;
  }

  /** Hashes the key, which can be too long for a file name. */
  private Path file(String kind, String key) {
    return directory.resolve(kind).resolve(Sha256.hex(key));
  }
}
