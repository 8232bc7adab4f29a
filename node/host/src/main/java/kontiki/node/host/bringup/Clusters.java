package kontiki.node.host.bringup;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.machine.ClusterProcesses;
import kontiki.node.host.machine.Fabric;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.supervise.Topology;
import kontiki.node.host.teardown.Trees;
import kontiki.pki.ca.CertificateSet;
import org.jspecify.annotations.Nullable;

/** Finds the cluster on this host and validates data directories. */
public final class Clusters {

  private Clusters() {}

  /** Returns the given data directory, or else the running cluster's, or else the default. */
  public static Path folder(@Nullable Path given) throws IOException {
    if (given != null) {
      return given.toAbsolutePath().normalize();
    }
    return running().map(ClusterSpec::dataDirectory).orElse(Layout.DEFAULT_ROOT);
  }

  /** Returns the cluster that currently has processes or a network on this host. */
  public static Optional<ClusterSpec> running() throws IOException {
    return ClusterSpec.read(Layout.POINTER).filter(Clusters::isPresent);
  }

  /** Throws if a cluster with a different data directory is running on this host. */
  public static void checkOnlyHere(Path folder) throws IOException {
    checkOnlyHere(folder, running());
  }

  static void checkOnlyHere(Path folder, Optional<ClusterSpec> running) throws IOException {
    if (running.isPresent() && !running.get().dataDirectory().equals(folder)) {
      throw new IOException(
          "the cluster on this host is in "
              + running.get().dataDirectory()
              + ", not in "
              + folder
              + ": '"
              + Called.NAME
              + " "
              + running.get().ending()
              + " --data-dir "
              + running.get().dataDirectory()
              + "' removes it; nothing was changed");
    }
  }

  private static boolean isPresent(ClusterSpec spec) {
    return Fabric.isPresent(spec) || !new ClusterProcesses(spec.id()).all().isEmpty();
  }

  /**
   * Returns the cluster with this data directory, even if it is still running after its files were
   * deleted.
   */
  public static Optional<ClusterSpec> in(Path folder) throws IOException {
    Optional<ClusterSpec> written = ClusterSpec.read(new Layout(folder).spec());
    if (written.isPresent()) {
      return written;
    }
    return running().filter(spec -> spec.dataDirectory().equals(folder));
  }

  /** Throws unless the directory is a cluster's data directory or can become one. */
  public static void checkFolder(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return;
    }
    if (!Files.isDirectory(folder)) {
      throw new IOException(folder + " is not a directory: choose another one with --data-dir");
    }
    Optional<ClusterSpec> spec = ClusterSpec.read(new Layout(folder).spec());
    if (spec.isEmpty() && holdsOthers(folder)) {
      throw new IOException(
          folder
              + " is not empty and is not a Kontiki data directory: nothing was changed; choose"
              + " another one with --data-dir");
    }
    if (spec.isPresent() && !spec.get().machine().equals(ClusterSpec.thisMachine())) {
      throw new IOException(
          folder + " belongs to a cluster on another host: choose another one with --data-dir");
    }
    if (spec.isPresent() && !spec.get().dataDirectory().equals(folder)) {
      throw new IOException(
          folder
              + " was created as "
              + spec.get().dataDirectory()
              + " and its files refer to that path: move it back");
    }
  }

  /** Ignores imported CAs and node settings, which may exist before the cluster does. */
  private static boolean holdsOthers(Path folder) throws IOException {
    Path pki = new Layout(folder).pki();
    boolean isOurs =
        Arrays.stream(CertificateSet.values())
            .anyMatch(set -> Files.isDirectory(pki.resolve(set.directory())));
    try (DirectoryStream<Path> content = Files.newDirectoryStream(folder)) {
      for (Path each : content) {
        boolean isBrought =
            (isOurs && each.equals(pki)) || each.equals(new Layout(folder).nodeSettings());
        if (!isBrought && Trees.holdsFile(each)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns whether a joining host has received all its certificates from the cluster. */
  public static boolean hasJoined(ClusterSpec spec) {
    return Files.exists(
        spec.layout()
            .pki()
            .resolve(CertificateSet.API_SERVER_NODE.directory())
            .resolve(spec.site().node() + ".crt"));
  }

  public static Optional<ProcessIdentity> supervisor(ClusterSpec spec) {
    return new ClusterProcesses(spec.id()).component(Topology.SUPERVISOR);
  }
}
