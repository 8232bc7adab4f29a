package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.setup.spec.ClusterSpec;

/** What the restore of a host needs from the command line, which has all components. */
public interface HostCommands {
  PrintWriter out();

  void warn(String warning);

  /** Runs another command in this process, and returns its exit code. */
  int run(PrintWriter out, List<String> arguments);

  /**
   * Throws unless this host can run a cluster.
   *
   * @param exists whether the cluster's data is in place already
   */
  void check(ClusterSpec cluster, boolean exists) throws IOException, InterruptedException;

  void start(ClusterSpec cluster) throws IOException, InterruptedException;

  /** Runs {@code kv snapshot restore}, and returns its exit code. */
  default int restoreStore(List<String> arguments) {
    List<String> commandLine = new ArrayList<>(List.of("kv", "snapshot", "restore"));
    commandLine.addAll(arguments);
    return run(new PrintWriter(Writer.nullWriter()), commandLine);
  }
}
