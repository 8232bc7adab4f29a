package kontiki.node.kubelet.logs;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.kubelet.files.IoAction;
import kontiki.node.kubelet.logs.ContainerLogFiles.State;
import kontiki.node.kubelet.runtime.CriLabels;
import kontiki.node.kubelet.settings.PidLogImageLimits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the log files in step with the containers (docs: "Log rotation"). A log larger than {@link
 * PidLogImageLimits#logBytes} is renamed and the runtime opens a new one. {@link
 * PidLogImageLimits#logFiles} files stay in the pod's log directory for each container instance,
 * all but the two newest compressed, and older ones go to the archive. Thread-safe.
 */
public final class ContainerLogManager {
  static final Duration PERIOD = Duration.ofSeconds(10);

  /** The newest instance of a container, and the two before it that the runtime may still have. */
  private static final int RETAINED_INSTANCES = 3;

  /** Fewer failures in a row are usual while the container runtime restarts. */
  static final int FAILED_SYNCS_TO_REPORT = 3;

  private static final Logger LOG = LoggerFactory.getLogger(ContainerLogManager.class);

  private final ContainerLogStore store;
  private final CriRuntime runtime;
  private final PidLogImageLimits limits;
  private final ContainerLogLinks links;

  /** Why the current sync could not rotate a log. Only the syncing thread uses these two. */
  private String syncFailure = "";

  private int failedSyncs;
  private volatile String problem = "";

  /** What a purge deleted, with the size on disk. */
  public record Purged(long files, long bytes) {}

  /** A change to the files of one log. */
  private interface LogChange {
    void run(PodLogFiles pod, ContainerLogFiles files) throws IOException;
  }

  public ContainerLogManager(
      ContainerLogStore store, CriRuntime runtime, PidLogImageLimits limits) {
    this.store = store;
    this.runtime = runtime;
    this.limits = limits;
    this.links = new ContainerLogLinks(store.logRoot());
  }

  public ContainerLogStore store() {
    return store;
  }

  /** Links a new container's log for log shippers. The next sync retries a failure. */
  public void containerStarted(Pod pod, String container, int restartCount, String id) {
    PodLogFiles files = store.pod(pod.getMetadata().getUid());
    if (files != null) {
      ContainerLog log = new ContainerLog(files.metadata(), container, restartCount);
      tryChange(log, (_, one) -> links.create(ContainerLogLinks.name(log, id), one.logFile()));
    }
  }

  /** Archives the logs of a pod whose containers were removed. Failures are only logged. */
  public void podRemoved(String uid) {
    try {
      store.archivePod(uid);
    } catch (IOException failure) {
      LOG.warn("uid={} event=logs-not-archived error={}", uid, failure.toString());
    }
  }

  /** Rotates, archives and evicts logs once, and returns the delay before the next run. */
  public Duration sync(List<Pod> pods) {
    for (Pod pod : pods) {
      logFailure(() -> store.update(pod.getMetadata()));
    }
    syncFailure = "";
    logFailure(this::syncContainers);
    failedSyncs = syncFailure.isEmpty() ? 0 : failedSyncs + 1;
    if (failedSyncs == 0 || failedSyncs == FAILED_SYNCS_TO_REPORT) {
      problem = syncFailure;
    }
    logFailure(store::enforceBudget);
    return PERIOD;
  }

  /** Returns why logs have not been rotated for some time, or an empty string. */
  public String problem() {
    return problem;
  }

  private void syncContainers() throws IOException {
    Map<String, Container> containers;
    try {
      containers = containersByLog(ContainerFilter.getDefaultInstance());
    } catch (CriException failure) {
      syncFailure = "cannot list the containers, so no log is rotated: " + failure.getMessage();
      throw failure;
    }
    Map<String, Path> wantedLinks = new HashMap<>();
    List<ContainerLog> live = store.list().stream().filter(this::isLive).toList();
    for (ContainerLog log : live) {
      Container container = containers.get(log.id());
      tryChange(
          log,
          (_, files) -> {
            files.observe(container == null ? null : state(container));
            if (container != null) {
              wantedLinks.put(ContainerLogLinks.name(log, container.getId()), files.logFile());
              rotateIfLarge(files, container);
            }
          });
    }
    for (ContainerLog log : live) {
      tryChange(
          log,
          (pod, files) -> {
            if (files.isComplete() && isReplaced(pod, log)) {
              store.archiveAll(pod, files);
              store.removeIfEmpty(pod);
            } else {
              archiveAndCompress(pod, files);
            }
          });
    }
    links.sync(wantedLinks);
  }

  private boolean isLive(ContainerLog log) {
    ContainerLogFiles files = store.files(log);
    return files != null && files.isLive();
  }

  private static boolean isReplaced(PodLogFiles pod, ContainerLog log) {
    return pod.logs().entrySet().stream()
        .anyMatch(other ->
            other.getValue().isLive()
                && other.getKey().container().equals(log.container())
                && other.getKey().restartCount() - log.restartCount() >= RETAINED_INSTANCES);
  }

  private void rotateIfLarge(ContainerLogFiles files, Container container) throws IOException {
    if (container.getState() == ContainerState.CONTAINER_RUNNING
        && LogSegment.sizeOf(files.logFile()) > limits.logBytes()) {
      try {
        files.rotate(() -> runtime.reopenContainerLog(container.getId()));
      } catch (CriException | IOException failure) {
        syncFailure = "cannot rotate " + files.logFile() + ": " + failure.getMessage();
        throw failure;
      }
    }
  }

  private void archiveAndCompress(PodLogFiles pod, ContainerLogFiles files) throws IOException {
    for (LogSegment segment : files.segments()) {
      long newerFiles = files.currentNumber() - segment.number();
      if (newerFiles >= limits.logFiles()) {
        store.archive(pod, files, segment);
      } else if (newerFiles > 1 && !segment.isCompressed()) {
        files.compress(segment);
      }
    }
  }

  /**
   * Deletes all that the selected containers have written so far. Running ones continue in a new
   * file.
   *
   * @throws IOException if some of it could not be deleted; the other logs are still purged
   */
  public Purged purge(Predicate<ContainerLog> selected) throws IOException {
    List<Long> sizes = new ArrayList<>();
    int failures = 0;
    for (ContainerLog log : store.list().stream().filter(selected).toList()) {
      boolean purged =
          tryChange(
              log,
              (pod, files) -> {
                closeCurrentFile(log, files);
                files.recordLastNumber();
                for (LogSegment segment : files.segments()) {
                  store.delete(files, segment, LogCounters.Reason.PURGE);
                  sizes.add(segment.bytes());
                }
                store.removeIfEmpty(pod);
              });
      failures += purged ? 0 : 1;
    }
    if (failures > 0) {
      throw new IOException(
          "the logs of "
              + failures
              + " containers were not purged: see the kubelet's log and retry");
    }
    return new Purged(sizes.size(), sizes.stream().mapToLong(Long::longValue).sum());
  }

  /** Returns what {@link #purge} would delete now. */
  public Purged measure(Predicate<ContainerLog> selected) {
    List<Long> sizes = new ArrayList<>();
    for (ContainerLog log : store.list().stream().filter(selected).toList()) {
      ContainerLogFiles files = store.files(log);
      if (files != null) {
        files.segments().forEach(segment -> sizes.add(segment.bytes()));
        long current = files.isLive() ? LogSegment.sizeOf(files.logFile()) : 0;
        if (current > 0) {
          sizes.add(current);
        }
      }
    }
    return new Purged(sizes.size(), sizes.stream().mapToLong(Long::longValue).sum());
  }

  private void closeCurrentFile(ContainerLog log, ContainerLogFiles files) throws IOException {
    if (!files.isLive() || LogSegment.sizeOf(files.logFile()) == 0) {
      return;
    }
    // The container has written, so it is gone for good if the runtime does not list it now.
    Optional<Container> running = runningContainer(log);
    if (running.isPresent()) {
      try {
        files.rotate(() -> runtime.reopenContainerLog(running.get().getId()));
        return;
      } catch (CriException failure) {
        if (runningContainer(log).isPresent()) {
          throw failure;
        }
      }
    }
    files.observe(State.EXITED);
    files.rotate(() -> {});
    if (Files.notExists(files.logFile())) {
      Files.createFile(files.logFile());
    }
  }

  private Optional<Container> runningContainer(ContainerLog log) {
    ContainerFilter ofPod =
        ContainerFilter.newBuilder().putLabelSelector(CriLabels.POD_UID, log.pod().uid()).build();
    return Optional.ofNullable(containersByLog(ofPod).get(log.id()))
        .filter(container -> state(container) == State.RUNNING);
  }

  /** Returns the runtime's containers by {@link ContainerLog#id}. */
  private Map<String, Container> containersByLog(ContainerFilter filter) {
    Map<String, Container> containers = new HashMap<>();
    for (Container container : runtime.listContainers(filter)) {
      String log =
          ContainerLog.id(
              container.getLabelsOrDefault(CriLabels.POD_UID, ""),
              container.getMetadata().getName(),
              container.getMetadata().getAttempt());
      containers.put(log, container);
    }
    return containers;
  }

  private static State state(Container container) {
    return container.getState() == ContainerState.CONTAINER_EXITED ? State.EXITED : State.RUNNING;
  }

  /** Changes a log if it still exists. A failure is logged, and false is returned. */
  private boolean tryChange(ContainerLog log, LogChange change) {
    PodLogFiles pod = store.pod(log.pod().uid());
    ContainerLogFiles files = store.files(log);
    return pod == null
        || files == null
        || logFailure(() -> store.change(pod, () -> change.run(pod, files)));
  }

  private static boolean logFailure(IoAction change) {
    try {
      change.run();
      return true;
    } catch (CriException | IOException failure) {
      LOG.warn("event=log-maintenance-failed error={}", failure.toString());
      return false;
    }
  }
}
