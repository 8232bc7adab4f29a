package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import kontiki.base.cli.DataLoss;
import kontiki.node.setup.spec.ClusterSpec;

/** What the restore of a host needs from the command line, which has all components. */
public interface HostCommands {
  PrintWriter out();

  void warn(String warning);

  /** Prints a line of progress. */
  void step(String text);

  /** Throws unless the user accepts the loss. */
  void confirm(DataLoss loss) throws IOException;

  /** Runs another command in this process, and returns its exit code. */
  int run(PrintWriter out, List<String> arguments);

  /**
   * Throws unless this host can run a cluster.
   *
   * @param exists whether the cluster's data is in place already
   */
  void check(ClusterSpec cluster, boolean exists) throws IOException, InterruptedException;

  /** Stops the cluster on this host with its pods, if it runs. Its data stays. */
  void stop(ClusterSpec cluster) throws IOException, InterruptedException;

  void start(ClusterSpec cluster) throws IOException, InterruptedException;

  /**
   * Writes an etcd snapshot of a stopped member's data, and leaves that data unchanged.
   *
   * @param file must not exist
   */
  void saveSnapshot(Path memberDirectory, Path file) throws IOException;

  /** Returns the etcd cluster ID in a member's data directory, or empty if it has none. */
  OptionalLong clusterId(Path memberDirectory) throws IOException;

  /** Runs {@code kv snapshot restore}, and returns its exit code. */
  default int restoreStore(List<String> arguments) {
    List<String> commandLine = new ArrayList<>(List.of("kv", "snapshot", "restore"));
    commandLine.addAll(arguments);
    return run(new PrintWriter(Writer.nullWriter()), commandLine);
  }
}
