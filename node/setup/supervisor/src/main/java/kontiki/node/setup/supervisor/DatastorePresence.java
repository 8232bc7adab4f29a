package kontiki.node.setup.supervisor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgressMarker;

/**
 * Keeps members whose data is gone from starting a new, empty datastore in its place. A minority of
 * empty members may start, because the others do not accept their votes. Stateless.
 */
public final class DatastorePresence {
  /**
   * A member's database and its Raft log, also in etcd's format. Other files do not count, because
   * a running member creates the directories of its snapshots again.
   */
  private static final Pattern DATA = Pattern.compile("db(\\..+)?|raft(\\..+)?|snap|wal");

  /** Marks a member that has started empty, and that no peer has accepted. */
  private static final String UNCONFIRMED_MARKER = "unproven";

  private DatastorePresence() {}

  /** Throws if the cluster has run before, and enough members to form a quorum have no data. */
  public static void check(ClusterSpec spec) throws IOException {
    if (hasRun(spec)) {
      requireQuorumWithData(spec);
    }
  }

  /**
   * Like {@link #check}, but only for a process that would run a member without data.
   *
   * @param wasHealthy whether the process has been healthy, even if its cluster never became ready
   */
  static void checkProcess(ClusterSpec spec, ProcessSpec process, boolean wasHealthy)
      throws IOException {
    List<String> components = process.components().stream().map(SupervisedComponent::name).toList();
    for (int member = 1; member <= spec.members(); member++) {
      if (components.contains(ProcessTopology.etcdMemberName(member))
          && !hasData(directory(spec, member))) {
        // The spec may have changed since the supervisor started.
        ClusterSpec current = ClusterSpec.read(spec.layout().spec()).orElse(spec);
        if (wasHealthy || hasRun(current)) {
          requireQuorumWithData(current);
        }
      }
    }
  }

  private static void requireQuorumWithData(ClusterSpec spec) throws IOException {
    // A member that has joined never starts a new datastore.
    if (!spec.hasControlPlane() || spec.joined().isPresent()) {
      return;
    }
    List<Path> missing = new ArrayList<>();
    for (int member = 1; member <= spec.members(); member++) {
      if (!hasData(directory(spec, member))) {
        missing.add(directory(spec, member));
      }
    }
    if (missing.size() > spec.members() / 2) {
      throw new IOException(
          ("the datastore's files in %s are missing, and the cluster would start empty: mount"
                  + " their disk, or %s. To start over, %s")
              .formatted(
                  missing.stream().map(Path::toString).collect(Collectors.joining(", ")),
                  restoreAdvice(spec),
                  spec.teardownAdvice()));
    }
  }

  private static String restoreAdvice(ClusterSpec spec) {
    String restore = spec.slot().command("backup restore");
    String fromBackup = "restore a backup with '%s'".formatted(restore);
    return spec.network().isHostNode()
        ? "%s. If other control plane nodes have a quorum, copy their data with '%s --node %s' instead"
            .formatted(fromBackup, restore, spec.network().node())
        : fromBackup;
  }

  private static Path directory(ClusterSpec spec, int member) {
    return spec.layout().store(ClusterNetworkDefaults.memberName(member));
  }

  private static boolean hasData(Path directory) throws IOException {
    Path member = directory.resolve("member");
    if (Files.exists(member.resolve(UNCONFIRMED_MARKER))) {
      return false;
    }
    for (Path entry : DirectoryTrees.list(member)) {
      if (DATA.matcher(String.valueOf(entry.getFileName())).matches()
          && !DirectoryTrees.list(entry).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /**
   * 'up' records the user's kubeconfig, and 'init' clears its marker, when the cluster is ready.
   */
  private static boolean hasRun(ClusterSpec spec) {
    return spec.network().isHostNode()
        ? !ProgressMarker.SETUP.isSet(spec.layout())
            && Stream.of(ProcessTopology.CONTROL_PLANE, ProcessTopology.etcdMemberName(1))
                .anyMatch(process -> Files.exists(spec.layout().log(process)))
        : spec.kubeconfig().isPresent();
  }
}
