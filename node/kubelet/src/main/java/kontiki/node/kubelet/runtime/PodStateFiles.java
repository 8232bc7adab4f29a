package kontiki.node.kubelet.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.orchestrator.client.Json;

/**
 * Stores one JSON file in each pod's directory, synced to disk. Such files are the only record of
 * what is allocated to pods, so nothing has to be rebuilt after a crash. Any thread may read, and
 * one at a time may write a pod's file.
 */
public record PodStateFiles<T>(PodPaths paths, String name, Class<T> type) {
  /** Thrown if a file does not have the expected format. */
  public static final class DamagedException extends IOException {
    private static final long serialVersionUID = 1L;

    private DamagedException(Path file, String uid, Exception cause) {
      super("the file %s is damaged: delete the pod with UID %s".formatted(file, uid), cause);
    }
  }

  public Optional<T> read(String uid) throws IOException {
    try {
      return Files.isDirectory(paths.pod(uid))
          ? Optional.of(Json.read(Files.readAllBytes(file(uid)), type))
          : Optional.empty();
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (IllegalArgumentException invalid) {
      throw new DamagedException(file(uid), uid, invalid);
    }
  }

  /** Returns the state of all pods but the given one. */
  public List<T> readOthers(String uid) throws IOException {
    List<T> all = new ArrayList<>();
    for (Path directory : DirectoryListing.of(paths.pods())) {
      String other = directory.getFileName().toString();
      if (!other.equals(uid)) {
        read(other).ifPresent(all::add);
      }
    }
    return all;
  }

  public void write(String uid, T state) throws IOException {
    Files.createDirectories(paths.pod(uid));
    DurableFiles.write(file(uid), Json.write(state), DurableFiles.OWNER_ONLY);
    DurableFiles.sync(paths.pods());
  }

  public void delete(String uid) throws IOException {
    if (Files.exists(file(uid)) && Files.deleteIfExists(file(uid))) {
      DurableFiles.sync(paths.pod(uid));
    }
  }

  private Path file(String uid) {
    return paths.pod(uid).resolve(name);
  }
}
