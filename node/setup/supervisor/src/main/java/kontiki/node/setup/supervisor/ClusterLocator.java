package kontiki.node.setup.supervisor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.setup.host.network.NodeBridgeNetwork;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.ProgressMarker;
import kontiki.pki.ca.CertificateSet;
import org.jspecify.annotations.Nullable;

/** Finds the cluster on this host and validates data directories. */
public final class ClusterLocator {

  private ClusterLocator() {}

  /** Returns the given data directory, or else the running cluster's, or else the default. */
  public static Path dataDirectory(@Nullable Path given) throws IOException {
    checkNotEmpty(given);
    if (given != null) {
      return given.toAbsolutePath().normalize();
    }
    return defaultDirectory(ClusterSpec.read(ClusterDataDirLayout.ACTIVE_SPEC));
  }

  /** A cluster stays selected until 'down' has finished, or a second run would delete another. */
  static Path defaultDirectory(Optional<ClusterSpec> active) {
    return active
        .filter(spec ->
            Files.exists(spec.layout().spec())
                || Files.exists(spec.layout().removedSpec())
                || isPresent(spec))
        .map(ClusterSpec::dataDirectory)
        .orElse(ClusterDataDirLayout.DEFAULT_ROOT);
  }

  /** Like {@link #dataDirectory(Path)}, but for the named cluster if there is a name. */
  public static Path dataDirectory(@Nullable String name, @Nullable Path given) throws IOException {
    checkNotEmpty(given);
    return name == null ? dataDirectory(given) : HostClusters.LOCAL.dataDirectory(name, given);
  }

  /** Like {@link #dataDirectory(String, Path)}, but throws if no cluster has the name. */
  public static Path existingDirectory(@Nullable String name, @Nullable Path given)
      throws IOException {
    Path directory = dataDirectory(name, given);
    if (name != null && find(directory).isEmpty()) {
      throw unknownNameError(name, directory);
    }
    return directory;
  }

  /** Returns the error for a name that no cluster has. It lists the clusters on this host. */
  public static IOException unknownNameError(String name, Path directory) throws IOException {
    List<ClusterSpec> stopped = HostClusters.LOCAL.stopped();
    String others =
        Stream.concat(HostClusters.LOCAL.active().stream(), stopped.stream())
            .map(one ->
                (one.slot().isNamed() ? one.slot().name() : one.slot().description())
                    + (stopped.contains(one) ? " (stopped)" : ""))
            .collect(Collectors.joining(", "));
    return new IOException(
        "there is no cluster named %s in %s; this host has %s. A stopped cluster in another directory needs --data-dir"
            .formatted(name, directory, others.isEmpty() ? "no other cluster" : others));
  }

  /** An unset variable must not select the working directory. */
  private static void checkNotEmpty(@Nullable Path given) throws IOException {
    if (given != null && given.toString().isBlank()) {
      throw new IOException("--data-dir is empty: name a directory, or omit the flag");
    }
  }

  /** Returns the default cluster if it has processes or a network on this host. */
  public static Optional<ClusterSpec> running() throws IOException {
    return ClusterSpec.read(ClusterDataDirLayout.ACTIVE_SPEC).filter(ClusterLocator::isPresent);
  }

  /** Returns whether a cluster has processes or a network on this host. */
  public static boolean isRunning(ClusterSpec spec) {
    return Files.exists(HostClusters.LOCAL.activeSpec(spec.slot())) && isPresent(spec);
  }

  /** Throws if a cluster with a different data directory is running in this one's slot. */
  public static void checkNoOtherCluster(Path directory) throws IOException {
    Optional<ClusterSpec> named = find(directory).filter(spec -> spec.slot().isNamed());
    if (named.isPresent()) {
      HostClusters.LOCAL.checkSlotIsFree(named.get());
    } else {
      checkNoOtherCluster(directory, running());
    }
  }

  static void checkNoOtherCluster(Path directory, Optional<ClusterSpec> running)
      throws IOException {
    if (running.isPresent() && !running.get().dataDirectory().equals(directory)) {
      throw new IOException(
          ("the cluster on this host is in %s, not in %s: '%s down --keep-data' stops it;"
                  + " nothing was changed")
              .formatted(running.get().dataDirectory(), directory, ProgramName.NAME));
    }
  }

  private static boolean isPresent(ClusterSpec spec) {
    return NodeBridgeNetwork.isPresent(spec)
        || !new ClusterProcessFinder(spec.id()).all().isEmpty();
  }

  /** Finds the cluster with this data directory, even a running one whose files were deleted. */
  public static Optional<ClusterSpec> find(Path directory) throws IOException {
    Optional<ClusterSpec> saved = ClusterSpec.read(new ClusterDataDirLayout(directory).spec());
    if (saved.isPresent()) {
      // The spec in a copy of a data directory would direct every change to the original.
      Path original = saved.get().dataDirectory();
      if (!Files.exists(original) || !Files.isSameFile(original, directory)) {
        throw movedError(directory, original);
      }
      return saved;
    }
    return HostClusters.LOCAL.active().stream()
        .filter(spec -> spec.dataDirectory().equals(directory))
        .filter(spec -> spec.slot().isNamed() || isPresent(spec))
        .findFirst();
  }

  /** Like {@link #find}, but first throws if the directory is unusable or another cluster runs. */
  public static Optional<ClusterSpec> checkAndFind(Path directory) throws IOException {
    checkDataDirectory(directory);
    checkNoOtherCluster(directory);
    return find(directory);
  }

  /**
   * Like {@link #checkAndFind(Path)}, but a cluster with a name may run next to the default one.
   */
  public static Optional<ClusterSpec> checkAndFind(@Nullable String name, Path directory)
      throws IOException {
    if (name == null) {
      return checkAndFind(directory);
    }
    checkDataDirectory(directory);
    return find(directory);
  }

  /** Throws unless the directory is a cluster's data directory or can become one. */
  public static void checkDataDirectory(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    if (!Files.isDirectory(directory)) {
      throw new IOException(directory + " is not a directory: choose another one with --data-dir");
    }
    Optional<ClusterSpec> spec = ClusterSpec.read(new ClusterDataDirLayout(directory).spec());
    Optional<ClusterSpec> removed = findPartlyDeleted(directory);
    if (removed.isPresent()) {
      throw new IOException(
          "the deletion of the cluster in %s was interrupted: %s"
              .formatted(directory, removed.get().teardownAdvice()));
    }
    boolean isRestored = Files.exists(new ClusterDataDirLayout(directory).restoreMarker());
    if (spec.isEmpty() && !isRestored && hasForeignFiles(directory)) {
      throw new IOException(
          directory
              + " is not empty and is not a Kontiki data directory: nothing was changed; choose"
              + " another one with --data-dir");
    }
    if (spec.isPresent() && !spec.get().machineId().equals(ClusterSpec.localMachineId())) {
      throw new IOException(
          directory + " belongs to a cluster on another host: choose another one with --data-dir");
    }
    if (spec.isPresent() && !spec.get().dataDirectory().equals(directory)) {
      throw movedError(directory, spec.get().dataDirectory());
    }
  }

  /** Returns the cluster in this directory, if the deletion of its data was interrupted. */
  public static Optional<ClusterSpec> findPartlyDeleted(Path directory) throws IOException {
    return ClusterSpec.read(new ClusterDataDirLayout(directory).removedSpec())
        .filter(spec -> spec.dataDirectory().equals(directory));
  }

  private static IOException movedError(Path directory, Path original) {
    return new IOException(
        "%s was created as %s and its files refer to that path: move it back; nothing was changed"
            .formatted(directory, original));
  }

  /** Ignores imported CAs and node settings, which may exist before the cluster does. */
  private static boolean hasForeignFiles(Path directory) throws IOException {
    Path pki = new ClusterDataDirLayout(directory).pki();
    boolean isOurs =
        Arrays.stream(CertificateSet.values())
            .anyMatch(set -> Files.isDirectory(pki.resolve(set.directory())));
    for (Path each : DirectoryTrees.list(directory)) {
      boolean isUserProvided =
          (isOurs && each.equals(pki))
              || each.equals(new ClusterDataDirLayout(directory).nodeSettings());
      if (!isUserProvided
          && !new ClusterDataDirLayout(directory).filesBeforeSpec().contains(each)
          && DirectoryTrees.containsFile(each)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a joining host has received all its certificates from the cluster. */
  public static boolean hasJoined(ClusterSpec spec) {
    return !ProgressMarker.JOIN.isSet(spec.layout())
        && Files.exists(
            spec.layout()
                .pki()
                .resolve(CertificateSet.API_SERVER_NODE.directory())
                .resolve(spec.network().node() + ".crt"));
  }

  /** Returns whether the cluster has a supervisor, and no start or change was interrupted. */
  public static boolean isStarted(ClusterSpec spec) {
    return !ProgressMarker.START.isSet(spec.layout()) && supervisor(spec).isPresent();
  }

  public static Optional<ProcessIdentity> supervisor(ClusterSpec spec) {
    return new ClusterProcessFinder(spec.id()).component(ProcessTopology.SUPERVISOR);
  }
}
