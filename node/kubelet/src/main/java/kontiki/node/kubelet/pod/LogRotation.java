package kontiki.node.kubelet.pod;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.cri.pb.ContainerStateValue;
import kontiki.node.kubelet.Rounds;
import kontiki.node.kubelet.settings.NodeLimits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rotates the logs of running containers (docs: "Log rotation"). A log larger than {@link
 * NodeLimits#logBytes} is renamed and the runtime opens a new one. {@link NodeLimits#logFiles}
 * files are kept per container instance, all but the two newest compressed. Runs every {@link
 * #PERIOD} on one virtual thread.
 */
public final class LogRotation implements AutoCloseable {

  static final Duration PERIOD = Duration.ofSeconds(10);
  private static final String COMPRESSED = ".gz";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);
  private static final Logger LOG = LoggerFactory.getLogger(LogRotation.class);

  private final CriRuntime runtime;
  private final NodeLimits limits;
  private final InstantSource clock;
  private final Rounds rounds = new Rounds("log-rotation", this::round);

  /** The log paths of running containers, by ID. A container's log path never changes. */
  private Map<String, Path> logs = Map.of();

  public LogRotation(CriRuntime runtime, InstantSource clock) {
    this(runtime, NodeLimits.DEFAULT, clock);
  }

  public LogRotation(CriRuntime runtime, NodeLimits limits, InstantSource clock) {
    this.limits = limits;
    this.runtime = runtime;
    this.clock = clock;
  }

  public void start() {
    rounds.start();
  }

  @Override
  public void close() {
    rounds.close();
  }

  private Duration round() {
    try {
      rotateAll();
    } catch (CriException unreachable) {
      LOG.warn("event=log-rotation-failed error={}", unreachable.getMessage());
    }
    return PERIOD;
  }

  void rotateAll() {
    ContainerFilter running =
        ContainerFilter.newBuilder()
            .setState(ContainerStateValue.newBuilder().setState(ContainerState.CONTAINER_RUNNING))
            .build();
    Map<String, Path> before = logs;
    logs = new HashMap<>();
    for (Container container : runtime.listContainers(running)) {
      try {
        Path known = before.get(container.getId());
        Path log =
            known == null
                ? Path.of(runtime.containerStatus(container.getId()).getLogPath())
                : known;
        logs.put(container.getId(), log);
        if (Files.exists(log) && Files.size(log) > limits.logBytes()) {
          rotate(container.getId(), log);
        }
      } catch (CriException | IOException failure) {
        LOG.warn(
            "container={} event=log-not-rotated error={}", container.getId(), failure.toString());
      }
    }
  }

  private void rotate(String container, Path log) throws IOException {
    List<Path> older = older(log);
    // The file being rotated and the new one count toward the limit.
    while (older.size() > limits.logFiles() - 2) {
      Files.deleteIfExists(older.removeFirst());
    }
    for (Path one : older) {
      if (!one.toString().endsWith(COMPRESSED)) {
        compress(one);
      }
    }
    Path moved = log.resolveSibling(log.getFileName() + "." + TIME.format(clock.instant()));
    Files.move(log, moved);
    try {
      runtime.reopenContainerLog(container);
    } catch (CriException failure) {
      // The runtime is still writing to the renamed file, so restore its name.
      Files.move(moved, log);
      throw failure;
    }
  }

  /** Compresses a file so that readers never see a partial result. */
  private static void compress(Path file) throws IOException {
    Path made = file.resolveSibling(file.getFileName() + COMPRESSED);
    Path unfinished = file.resolveSibling("." + made.getFileName());
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(unfinished))) {
      Files.copy(file, out);
    }
    Files.move(unfinished, made, StandardCopyOption.ATOMIC_MOVE);
    Files.delete(file);
  }

  /** Returns the rotated files of a log, oldest first. Their names end in a timestamp. */
  private static List<Path> older(Path log) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> entries =
        Files.newDirectoryStream(log.resolveSibling(""), log.getFileName() + ".*")) {
      entries.forEach(files::add);
    }
    files.sort(null);
    return files;
  }
}
