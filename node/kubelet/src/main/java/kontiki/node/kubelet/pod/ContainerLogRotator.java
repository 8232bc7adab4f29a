package kontiki.node.kubelet.pod;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.Container;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.RuntimeStateReader;
import kontiki.node.kubelet.settings.PidLogImageLimits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rotates the logs of running containers (docs: "Log rotation"). A log larger than {@link
 * PidLogImageLimits#logBytes} is renamed and the runtime opens a new one. {@link
 * PidLogImageLimits#logFiles} files are kept per container instance, all but the two newest
 * compressed. Runs every {@link #PERIOD} on one virtual thread.
 */
public final class ContainerLogRotator {

  static final Duration PERIOD = Duration.ofSeconds(10);
  private static final String GZIP_SUFFIX = ".gz";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);
  private static final Logger LOG = LoggerFactory.getLogger(ContainerLogRotator.class);

  private final CriRuntime runtime;
  private final PidLogImageLimits limits;
  private final InstantSource clock;

  /** The log paths of running containers, by ID. A container's log path never changes. */
  private Map<String, Path> logs = Map.of();

  public ContainerLogRotator(CriRuntime runtime, PidLogImageLimits limits, InstantSource clock) {
    this.limits = limits;
    this.runtime = runtime;
    this.clock = clock;
  }

  /** Rotates the logs once and returns the delay before the next run. */
  public Duration sync() {
    try {
      rotateAll();
    } catch (CriException unreachable) {
      LOG.warn("event=log-rotation-failed error={}", unreachable.getMessage());
    }
    return PERIOD;
  }

  void rotateAll() {
    Map<String, Path> previous = logs;
    logs = new HashMap<>();
    for (Container container : runtime.listContainers(RuntimeStateReader.RUNNING_CONTAINERS)) {
      try {
        Path cached = previous.get(container.getId());
        Path log =
            cached == null
                ? Path.of(runtime.containerStatus(container.getId()).getLogPath())
                : cached;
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
    List<Path> rotated = PodPaths.rotatedLogs(log);
    // The file being rotated and the new one count toward the limit.
    while (rotated.size() > limits.logFiles() - 2) {
      Files.deleteIfExists(rotated.removeFirst());
    }
    for (Path one : rotated) {
      if (!one.toString().endsWith(GZIP_SUFFIX)) {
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
    Path compressed = file.resolveSibling(file.getFileName() + GZIP_SUFFIX);
    Path temporary = file.resolveSibling("." + compressed.getFileName());
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(temporary))) {
      Files.copy(file, out);
    }
    Files.move(temporary, compressed, StandardCopyOption.ATOMIC_MOVE);
    Files.delete(file);
  }
}
