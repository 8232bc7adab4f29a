package kontiki.node.setup.host.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import kontiki.base.process.CommandRunner;
import kontiki.node.setup.host.processes.ClusterCgroups;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.processes.ProcessIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a cluster's processes out of the login session that started them. systemd stops processes
 * by cgroup, so a logout or a shutdown would kill them before the pods have stopped.
 */
public final class SystemdCgroups {
  private static final Logger LOG = LoggerFactory.getLogger(SystemdCgroups.class);
  private static final Path MOUNT = Path.of("/sys/fs/cgroup");

  private static final List<String> SCOPE =
      List.of(
          "systemd-run",
          "--scope",
          "--quiet",
          "--collect",
          "--description=Kontiki cluster",
          "--property=MemorySwapMax=0",
          "--property=TasksMax=infinity");

  private SystemdCgroups() {}

  /**
   * Returns the words that run a command in a new scope; none if it needs none or systemd cannot.
   */
  public static List<String> scopePrefix(List<String> command) throws IOException {
    // Some versions of systemd-run expand variables in the arguments.
    if (SystemdServiceControl.isInsideUnit()
        || !Files.isDirectory(Path.of("/run/systemd/system"))
        || command.stream().anyMatch(word -> word.contains("$"))) {
      return List.of();
    }
    List<String> trial = List.of("sh", "-c", "systemd-run --scope --quiet --collect true");
    return CommandRunner.tryRun("", trial).isSuccess() ? SCOPE : List.of();
  }

  /**
   * If this process is in {@code kontiki.service}, moves the components and the shims there too.
   */
  public static void moveIntoUnit(String clusterId) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/self/cgroup"))) {
      if (line.endsWith("/kontiki.service")) {
        String[] fields = line.split(":", 3);
        Path processes =
            hierarchy(fields[1]).resolve(fields[2].substring(1)).resolve("cgroup.procs");
        new ClusterProcessFinder(clusterId).all().forEach(process -> move(process, processes));
      }
    }
  }

  private static Path hierarchy(String controllers) {
    if (!controllers.isEmpty()) {
      return MOUNT.resolve(controllers.replace("name=", ""));
    }
    return ClusterCgroups.version() == ClusterCgroups.Version.V2 ? MOUNT : MOUNT.resolve("unified");
  }

  private static void move(ProcessIdentity process, Path processes) {
    String pid = Long.toString(process.pid());
    try {
      // A container can set any variable, and must not leave its limits that way.
      if (!Files.readString(Path.of("/proc", pid, "cgroup")).contains("kubepods")) {
        Files.writeString(processes, pid);
      }
    } catch (IOException failure) {
      LOG.warn("a process was not moved to the service: pid={} reason={}", pid, failure.toString());
    }
  }
}
