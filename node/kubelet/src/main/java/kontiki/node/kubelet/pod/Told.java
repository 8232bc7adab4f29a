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
 * What the API server last said of the node's pods and what they refer to, so that a kubelet that
 * starts while the server is away goes on with it. It is in files of a file system in memory,
 * because secrets never reach a disk, and is there while the node has pods. Thread-safe.
 */
public final class Told {
  private static final Logger LOG = LoggerFactory.getLogger(Told.class);
  private static final String PODS = "pods";

  private final Path directory;
  private final Mounts mounts;

  /** Looking it up takes a reading of all mounts of the machine. Guarded by this. */
  private boolean mounted;

  public Told(Path directory, Mounts mounts) {
    this.directory = directory;
    this.mounts = mounts;
  }

  /** The pods that the node had when it last heard of them. */
  public List<Pod> pods() {
    return List.copyOf(all(PODS, Pod.class).values());
  }

  public void pod(Pod pod) {
    put(PODS, pod.getMetadata().getUid(), pod);
  }

  /** The pod is no longer the node's. With the last one all is forgotten. */
  public synchronized void gone(String uid) {
    remove(PODS, uid);
    try {
      if (files(PODS).isEmpty()) {
        mounted = false;
        mounts.unmountBelow(directory);
      }
    } catch (IOException busy) {
      LOG.warn("path={} event=still-mounted error={}", directory, busy.toString());
    }
  }

  /** Keeps the newest value; what cannot be kept has to be asked for again by the next kubelet. */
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
      LOG.warn("kind={} key={} event=not-kept error={}", kind, key, full.toString());
    }
  }

  synchronized void remove(String kind, String key) {
    try {
      Files.deleteIfExists(file(kind, key));
    } catch (IOException kept) {
      LOG.warn("kind={} key={} event=still-kept error={}", kind, key, kept.toString());
    }
  }

  /** All values of a kind, by their keys. */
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
      LOG.warn("kind={} event=not-read error={}", kind, unreadable.toString());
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

  /** A key can be longer than the name of a file. */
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
