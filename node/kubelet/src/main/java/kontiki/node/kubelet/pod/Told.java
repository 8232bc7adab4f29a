package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.node.kubelet.volume.Mounts;
import kontiki.orchestrator.client.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checkpoints the node's pods and the objects they reference, so that a kubelet that starts while
 * the API server is unreachable can keep running them. The files are on a tmpfs, because Secrets
 * must never be written to disk. The tmpfs is mounted only while the node has pods. Thread-safe.
 */
public final class Told {
  private static final Logger LOG = LoggerFactory.getLogger(Told.class);
  private static final String PODS = "pods";

  private final Path directory;
  private final Mounts mounts;

  /** Cached, because checking requires reading the host's whole mount table. Guarded by this. */
  private boolean mounted;

  public Told(Path directory, Mounts mounts) {
    this.directory = directory;
    this.mounts = mounts;
  }

  /** Returns the pods that were last known to be assigned to the node. */
  public List<Pod> pods() {
    return List.copyOf(all(PODS, Pod.class).values());
  }

  public void pod(Pod pod) {
    put(PODS, pod.getMetadata().getUid(), pod);
  }

  /** Removes a pod's checkpoint. Removing the last pod discards the whole store. */
  public synchronized void gone(String uid) {
    remove(PODS, uid);
    try {
      if (files(PODS).isEmpty()) {
        mounted = false;
        mounts.unmountBelow(directory);
      }
    } catch (IOException busy) {
      LOG.warn("path={} event=unmount-failed error={}", directory, busy.toString());
    }
  }

  /** Stores the latest value. If the write fails, the next kubelet must fetch the value again. */
  synchronized void put(String kind, String key, Object value) {
    try {
      Path file = file(kind, key);
      if (!mounted || Files.notExists(file.getParent())) {
        Files.createDirectories(directory);
        if (mounts.memory(directory, null)) {
          Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        }
        Files.createDirectories(file.getParent());
        mounted = true;
      }
      Path fresh = directory.resolve("new");
      Files.write(fresh, Json.write(Map.of("key", key, "value", value)));
      Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException full) {
      LOG.warn("kind={} key={} event=checkpoint-write-failed error={}", kind, key, full.toString());
    }
  }

  synchronized void remove(String kind, String key) {
    try {
      Files.deleteIfExists(file(kind, key));
    } catch (IOException kept) {
      LOG.warn(
          "kind={} key={} event=checkpoint-delete-failed error={}", kind, key, kept.toString());
    }
  }

  /** Returns all values of a kind, by key. */
  synchronized <T> Map<String, T> all(String kind, Class<T> type) {
    Map<String, T> values = new LinkedHashMap<>();
    try {
      for (Path file : files(kind)) {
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

  private List<Path> files(String kind) throws IOException {
    Path kinds = directory.resolve(kind);
    if (Files.notExists(kinds)) {
      return List.of();
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(kinds)) {
      List<Path> all = new ArrayList<>();
      files.forEach(all::add);
      return all;
    }
  }

  /** Hashes the key, which can be too long for a file name. */
  private Path file(String kind, String key) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.UTF_8));
      return directory.resolve(kind).resolve(HexFormat.of().formatHex(hash));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
