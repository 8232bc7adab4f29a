package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.base.process.CommandRunner;
import kontiki.base.time.Poller;

/**
 * Hosts that are sets of namespaces on this machine's kernel, made by the script {@code
 * namespace-host}. They share a bridge in a network namespace that forwards nothing, and this
 * machine has a link to that bridge. All of it disappears when this process exits. Thread-safe.
 */
final class NamespaceHosts {
  private static final String NETWORK = "10.199.0.";

  /** The address of this machine, which is also the hosts' DNS server. */
  static final String OUTSIDE_ADDRESS = NETWORK + 1;

  private static final String BRIDGE_ADDRESS = NETWORK + 2;
  private static final String OUTSIDE_LINK = "kontiki-chaos";
  private static final int FIRST_HOST = 11;
  private static final Duration BOOT_TIMEOUT = Duration.ofSeconds(60);

  /** A running host. {@code pid} is what this machine calls the host's PID 1. */
  private record Host(String address, String pid) {}

  private final Path directory;
  private final Path script;
  private final Map<String, Host> hosts = new ConcurrentHashMap<>();

  /** Each of these keeps its namespaces until its standard input is closed. */
  private final List<Process> holders = new CopyOnWriteArrayList<>();

  /** Creates no host yet. A host's /var/lib is the subdirectory that has its name. */
  NamespaceHosts(Path directory) {
    this.directory = directory;
    this.script = directory.resolve("namespace-host");
  }

  void start(List<String> names) throws IOException {
    if (!CommandRunner.run("ip", "-o", "addr", "show", "to", NETWORK + "0/24").isBlank()) {
      throw new IOException(
          "this machine already has an address in " + NETWORK + "0/24: stop the other chaos run");
    }
    try (InputStream in = NamespaceHosts.class.getResourceAsStream("namespace-host")) {
      Files.copy(Objects.requireNonNull(in), script);
    }
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    String bridgePid =
        hold(
            "bridge",
            "unshare",
            "--net",
            "sh",
            "-c",
            "echo $$ >\"$0\"; exec cat",
            pidFile("bridge").toString());
    shell(
        bridgePid,
        "sysctl -qw net.ipv4.ip_forward=0; ip link add hosts type bridge;"
            + " ip addr add %s/24 dev hosts; ip link set hosts up".formatted(BRIDGE_ADDRESS));
    String self = Long.toString(ProcessHandle.current().pid());
    connect(bridgePid, "outside", self, OUTSIDE_LINK, OUTSIDE_ADDRESS);
    for (String name : names) {
      String disk = directory.resolve(name).toString();
      String pid = hold(name, script.toString(), "boot", name, disk, "", "cat");
      Host host = new Host(NETWORK + (FIRST_HOST + hosts.size()), pid);
      hosts.put(name, host);
      connect(bridgePid, name, pid, "eth0", host.address());
      shell(pid, "ip route add default via " + BRIDGE_ADDRESS);
      // The file may be a link to one that this machine uses too.
      var dns = new ArrayList<>(commandPrefix(name));
      dns.addAll(
          List.of(
              "sh",
              "-ec",
              "rm -f \"$0\"; echo nameserver \"$1\" >\"$0\"",
              "/etc/resolv.conf",
              OUTSIDE_ADDRESS));
      var _ = CommandRunner.run(dns.toArray(String[]::new));
    }
  }

  /** Starts a command, and returns the PID that it writes to its file once it is ready. */
  private String hold(String name, String... command) throws IOException {
    Path log = directory.resolve(name + "-boot.log");
    Process holder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    holders.add(holder);
    Path pidFile = pidFile(name);
    boolean isOver =
        Poller.until(
            BOOT_TIMEOUT,
            () -> !holder.isAlive() || ChaosKubernetesCluster.read(pidFile).endsWith("\n"));
    if (!isOver || !holder.isAlive()) {
      throw new IOException("cannot start " + name + ": " + Files.readString(log).strip());
    }
    String pid = Files.readString(pidFile).strip();
    Files.delete(pidFile);
    return pid;
  }

  private Path pidFile(String name) {
    return directory.resolve(name + ".pid");
  }

  private static void connect(
      String bridgePid, String port, String pid, String link, String address) throws IOException {
    shell(
        bridgePid,
        "ip link add %1$s type veth peer name %2$s netns %3$s; ip link set %1$s master hosts up"
            .formatted(port, link, pid));
    shell(pid, "ip addr add %1$s/24 dev %2$s; ip link set %2$s up".formatted(address, link));
  }

  /** Runs commands in the network namespace of a process. */
  private static void shell(String pid, String commands) throws IOException {
    var _ = CommandRunner.run("nsenter", "--net", "--target", pid, "sh", "-ec", commands);
  }

  private Host host(String name) {
    return Objects.requireNonNull(hosts.get(name), name);
  }

  String address(String name) {
    return host(name).address();
  }

  /** Returns the words that run a command in a host. */
  List<String> commandPrefix(String name) {
    return List.of(script.toString(), "exec", host(name).pid());
  }

  /**
   * Returns whether a directory of /proc is that of a process in the host, or in one of its pods.
   */
  boolean contains(String name, Path process) {
    long init = Long.parseLong(host(name).pid());
    var ancestor = ProcessHandle.of(Long.parseLong(process.getFileName().toString()));
    while (ancestor.isPresent() && ancestor.get().pid() != init) {
      ancestor = ancestor.get().parent();
    }
    return ancestor.isPresent();
  }

  private boolean isInPidNamespace(String name, Path process) {
    try {
      return Files.isSameFile(
          process.resolve("ns/pid"), Path.of("/proc", host(name).pid(), "ns/pid"));
    } catch (IOException exited) {
      return false;
    }
  }

  /** Maps the PIDs that a host has for its own processes to those that this machine has. */
  Map<Long, Long> outerPids(String name) throws IOException {
    Map<Long, Long> pids = new HashMap<>();
    try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
      for (Path process : processes) {
        if (isInPidNamespace(name, process)) {
          long outer = Long.parseLong(process.getFileName().toString());
          ChaosKubernetesCluster.innerPid(outer).ifPresent(inner -> pids.put(inner, outer));
        }
      }
    }
    return pids;
  }

  /** Stops the hosts. The kernel then kills their processes. */
  void stop() throws IOException, InterruptedException {
    // The kernel can keep a namespace, and with it this link, for minutes after its last process.
    if (!holders.isEmpty()) {
      var _ = CommandRunner.tryRun("", List.of("ip", "link", "delete", OUTSIDE_LINK));
    }
    for (Process holder : holders.reversed()) {
      holder.getOutputStream().close();
      if (!holder.waitFor(BOOT_TIMEOUT) || holder.exitValue() != 0) {
        throw new IOException("a host did not stop: see the files *-boot.log in " + directory);
      }
    }
  }
}
