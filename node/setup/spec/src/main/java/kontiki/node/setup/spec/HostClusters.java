package kontiki.node.setup.spec;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Lists the clusters on a host from their spec files.
 *
 * @param defaultActiveSpec the active spec of the default cluster; the others are next to it
 * @param defaultRoot the standard data directory of the default cluster
 */
public record HostClusters(Path defaultActiveSpec, Path defaultRoot) {
  public static final HostClusters LOCAL =
      new HostClusters(ClusterDataDirLayout.ACTIVE_SPEC, ClusterDataDirLayout.DEFAULT_ROOT);

  /** Returns the copy of a cluster's spec that exists from its start until its stop or a reboot. */
  public Path activeSpec(ClusterSlot slot) {
    return slot.isNamed() ? activeSpec(slot.name()) : defaultActiveSpec;
  }

  private Path activeSpec(String name) {
    return defaultActiveSpec.resolveSibling("cluster-" + name + ".json");
  }

  /** Returns the parent of the named clusters' standard data directories. */
  public Path namedRoot() {
    return defaultRoot.resolveSibling("kontiki-clusters");
  }

  /**
   * Returns the flag that selects a data directory, with a leading space, unless it is standard.
   */
  public String dataDirFlag(ClusterSpec cluster) {
    ClusterSlot slot = cluster.slot();
    Path standard = slot.isNamed() ? namedRoot().resolve(slot.name()) : defaultRoot;
    return cluster.dataDirectory().equals(standard) ? "" : " --data-dir " + cluster.dataDirectory();
  }

  /**
   * The command selects this cluster even when it is stopped, and never the default one instead.
   */
  String teardownAdvice(ClusterSpec cluster) {
    String flag = dataDirFlag(cluster);
    return cluster.network().isHostNode()
        ? "'%s reset%s' deletes the cluster's data on this host, including volumes"
            .formatted(ProgramName.NAME, flag)
        : "'%s%s' deletes the cluster and all its data, including volumes"
            .formatted(cluster.slot().command("down"), flag);
  }

  /**
   * Returns the data directory of a named cluster, which need not exist.
   *
   * @throws IOException if the name and the given directory belong to different clusters
   */
  public Path dataDirectory(String name, @Nullable Path given) throws IOException {
    Optional<Path> current = ClusterSpec.read(activeSpec(name)).map(ClusterSpec::dataDirectory);
    Path directory =
        given == null
            ? current.orElse(namedRoot().resolve(name))
            : given.toAbsolutePath().normalize();
    if (current.isPresent() && !current.get().equals(directory)) {
      throw new IOException(
          "the cluster %s is in %s, not in %s: omit --data-dir"
              .formatted(name, current.get(), directory));
    }
    List<ClusterSpec> clusters = new ArrayList<>(active());
    clusters.removeIf(other -> !other.dataDirectory().equals(directory));
    ClusterSpec.read(new ClusterDataDirLayout(directory).spec()).ifPresent(clusters::add);
    for (ClusterSpec other : clusters) {
      if (!other.slot().name().equals(name)) {
        throw new IOException(
            "%s belongs to %s, not to %s: choose another --data-dir"
                .formatted(directory, other.slot().description(), name));
      }
    }
    return directory;
  }

  /**
   * Returns the clusters that were started and not stopped, even if they crashed, in slot order.
   */
  public List<ClusterSpec> active() throws IOException {
    return read(list(Objects.requireNonNull(defaultActiveSpec.getParent()), "cluster*.json"));
  }

  public List<ClusterSpec> activeExcept(ClusterSlot slot) throws IOException {
    return active().stream().filter(other -> !other.slot().equals(slot)).toList();
  }

  /** Returns the kubeconfig contexts of the other active clusters. */
  public List<String> contextsExcept(ClusterSlot slot) throws IOException {
    return activeExcept(slot).stream().map(other -> other.slot().context()).toList();
  }

  /** Returns the stopped clusters that have a standard data directory. */
  public List<ClusterSpec> stopped() throws IOException {
    List<Path> roots = list(namedRoot(), "*");
    roots.add(defaultRoot);
    active().forEach(cluster -> roots.remove(cluster.dataDirectory()));
    return read(roots.stream().map(root -> new ClusterDataDirLayout(root).spec()).toList());
  }

  /** Skips a damaged spec, so that it cannot keep the other clusters from starting or stopping. */
  private static List<ClusterSpec> read(List<Path> files) {
    List<ClusterSpec> clusters = new ArrayList<>();
    for (Path file : files) {
      try {
        ClusterSpec.read(file).ifPresent(clusters::add);
      } catch (IOException unreadable) {
        LoggerFactory.getLogger(HostClusters.class)
            .warn("skipped a cluster whose spec cannot be read: reason={}", unreadable.toString());
      }
    }
    clusters.sort(Comparator.comparingInt(cluster -> cluster.slot().number()));
    return clusters;
  }

  private static List<Path> list(Path directory, String glob) throws IOException {
    List<Path> paths = new ArrayList<>();
    if (Files.isReadable(directory)) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
        entries.forEach(paths::add);
      }
    }
    return paths;
  }

  /** Throws if another active cluster has this cluster's name or addresses. */
  public void checkSlotIsFree(ClusterSpec cluster) throws IOException {
    ClusterSlot slot = cluster.slot();
    for (ClusterSpec other : active()) {
      boolean sameName = other.slot().name().equals(slot.name());
      if (other.slot().isNamed()
          && !other.dataDirectory().equals(cluster.dataDirectory())
          && (sameName || other.slot().number() == slot.number())) {
        throw mustStop(
            other,
            "it has the same %s as the cluster in %s"
                .formatted(sameName ? "name" : "CIDRs and ports", cluster.dataDirectory()));
      }
    }
  }

  /** Throws unless the cluster can run next to the others. */
  public void checkCanStart(ClusterSpec cluster) throws IOException {
    checkSlotIsFree(cluster);
    List<Path> otherRoots = new ArrayList<>();
    for (ClusterSpec other : activeExcept(cluster.slot())) {
      if (other.network().isHostNode() || cluster.network().isHostNode()) {
        throw mustStop(other, "a node set up by 'init' or 'join' cannot share its host");
      }
      otherRoots.add(other.dataDirectory());
    }
    if (cluster.slot().isNamed()) {
      otherRoots.add(defaultRoot);
      stopped().stream()
          .map(ClusterSpec::dataDirectory)
          .filter(root -> !root.equals(cluster.dataDirectory()))
          .forEach(otherRoots::add);
    }
    // A stopped cluster in another data directory is known only by its files.
    for (Path up = cluster.dataDirectory().getParent(); up != null; up = up.getParent()) {
      ClusterDataDirLayout outer = new ClusterDataDirLayout(up);
      if (Files.exists(outer.spec()) && Files.exists(outer.pki())) {
        otherRoots.add(up);
      }
    }
    for (Path root : otherRoots) {
      if (cluster.dataDirectory().startsWith(root)) {
        throw new IOException(
            "%s would be deleted with the cluster in %s: choose another --data-dir"
                .formatted(cluster.dataDirectory(), root));
      }
    }
  }

  private static IOException mustStop(ClusterSpec other, String reason) {
    return new IOException(
        "%s is running, and %s: stop it with '%s' first; nothing was changed"
            .formatted(
                other.slot().description(), reason, other.slot().command("down --keep-data")));
  }
}
