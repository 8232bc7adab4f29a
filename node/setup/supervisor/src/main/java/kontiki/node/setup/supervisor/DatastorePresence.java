package kontiki.node.setup.supervisor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgressMarker;

/** Keeps members whose data is gone from starting a new, empty datastore in its place. */
public final class DatastorePresence {
  private DatastorePresence() {}

  /** Throws if the cluster has run before, and enough members to form a quorum have no data. */
  public static void check(ClusterSpec spec) throws IOException {
    // A member that has joined never starts a new datastore.
    if (!spec.hasControlPlane() || spec.joined().isPresent() || !hasRun(spec)) {
      return;
    }
    List<Path> missing = new ArrayList<>();
    for (int member = 1; member <= spec.members(); member++) {
      Path directory = spec.layout().store(ClusterNetworkDefaults.memberName(member));
      if (!Files.isDirectory(directory) || !DirectoryTrees.containsFile(directory.toRealPath())) {
        missing.add(directory);
      }
    }
    if (missing.size() > spec.members() / 2) {
      throw new IOException(
          ("the datastore's files in %s are missing, and the cluster would start empty: mount"
                  + " their disk, or restore a backup with '%s'. To start over, %s")
              .formatted(
                  missing.stream().map(Path::toString).collect(Collectors.joining(", ")),
                  spec.slot().command("backup restore"),
                  spec.teardownAdvice()));
    }
  }

  /**
   * 'up' records the user's kubeconfig, and 'init' clears its marker, when the cluster is ready.
   */
  private static boolean hasRun(ClusterSpec spec) {
    return spec.network().isHostNode()
        ? !ProgressMarker.SETUP.isSet(spec.layout())
            && Files.exists(spec.layout().log(ProcessTopology.etcdMemberName(1)))
        : spec.kubeconfig().isPresent();
  }
}
