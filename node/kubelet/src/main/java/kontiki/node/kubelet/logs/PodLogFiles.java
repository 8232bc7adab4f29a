package kontiki.node.kubelet.logs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.orchestrator.client.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs of one pod, with its directory among the pod logs and its directory in the archive. Any
 * thread may read; a thread that changes files holds {@link #lock}.
 */
final class PodLogFiles {
  private static final String METADATA_FILE = "pod.json";
  private static final Pattern LOG_FILE = Pattern.compile("(\\d{1,9})\\.log(?:\\..*)?");
  private static final Logger LOG = LoggerFactory.getLogger(PodLogFiles.class);

  /** A container instance of the pod. */
  record Instance(String container, int restartCount) {}

  final ReentrantLock lock = new ReentrantLock();

  private final Path directory;
  private final Path archive;
  private final InstantSource clock;
  private final Map<Instance, ContainerLogFiles> logs = new ConcurrentHashMap<>();
  private volatile PodLogMetadata metadata;

  PodLogFiles(PodLogMetadata metadata, Path directory, Path archive, InstantSource clock) {
    this.metadata = metadata;
    this.directory = directory;
    this.archive = archive;
    this.clock = clock;
  }

  /**
   * Returns the metadata that is saved in a pod's directory in the archive. If that is missing or
   * damaged, returns the parts of the directory's name, or empty if it is not a pod's name.
   */
  static Optional<PodLogMetadata> readMetadata(Path archive) {
    String[] parts = archive.getFileName().toString().split("_", -1);
    if (parts.length != 3) {
      return Optional.empty();
    }
    Path file = archive.resolve(METADATA_FILE);
    try {
      if (Files.exists(file)) {
        return Optional.of(Json.read(Files.readAllBytes(file), PodLogMetadata.class));
      }
    } catch (IOException | RuntimeException damaged) {
      LOG.warn("path={} event=log-metadata-unreadable error={}", file, damaged.toString());
    }
    return Optional.of(new PodLogMetadata(parts[0], "", parts[1], parts[2], Map.of(), List.of()));
  }

  /** Indexes the files in both directories. */
  void load() throws IOException {
    Map<Instance, List<Path>> archived = filesIn(archive);
    Map<Instance, List<Path>> live = filesIn(directory);
    Set<Instance> instances = new HashSet<>(archived.keySet());
    instances.addAll(live.keySet());
    for (Instance instance : instances) {
      log(instance)
          .load(archived.getOrDefault(instance, List.of()), live.getOrDefault(instance, List.of()));
    }
  }

  private static Map<Instance, List<Path>> filesIn(Path pod) throws IOException {
    Map<Instance, List<Path>> files = new HashMap<>();
    for (Path container : DirectoryListing.of(pod)) {
      if (!Files.isDirectory(container, LinkOption.NOFOLLOW_LINKS)) {
        continue;
      }
      for (Path file : DirectoryListing.of(container)) {
        String name = file.getFileName().toString();
        Matcher log = LOG_FILE.matcher(name);
        if (name.startsWith(LogSegment.TEMPORARY)) {
          Files.delete(file);
        } else if (log.matches()) {
          var instance =
              new Instance(container.getFileName().toString(), Integer.parseInt(log.group(1)));
          files.computeIfAbsent(instance, _ -> new ArrayList<>()).add(file);
        }
      }
    }
    return files;
  }

  PodLogMetadata metadata() {
    return metadata;
  }

  Path directory() {
    return directory;
  }

  Path archive() {
    return archive;
  }

  /** Returns the logs by container instance. The caller may remove empty ones. */
  Map<Instance, ContainerLogFiles> logs() {
    return logs;
  }

  boolean hasLiveLogs() {
    return logs.values().stream().anyMatch(ContainerLogFiles::isLive);
  }

  /** Returns an instance's log, and adds it if it is new. */
  ContainerLogFiles log(Instance instance) {
    String container = PodPaths.element(instance.container());
    return logs.computeIfAbsent(
        instance,
        _ ->
            new ContainerLogFiles(
                directory.resolve(PodPaths.logFile(container, instance.restartCount())),
                archive.resolve(container),
                clock));
  }

  /** Saves the metadata if it has changed. It is synced only by {@link #syncMetadata}. */
  void save(PodLogMetadata updated) throws IOException {
    Path file = archive.resolve(METADATA_FILE);
    if (!updated.equals(metadata) || !Files.exists(file)) {
      Path temporary =
          Files.createDirectories(archive).resolve(LogSegment.TEMPORARY + METADATA_FILE);
      Files.write(temporary, Json.write(updated));
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      metadata = updated;
    }
  }

  void syncMetadata() throws IOException {
    save(metadata);
    DurableFiles.sync(archive.resolve(METADATA_FILE));
    DurableFiles.sync(archive);
  }
}
