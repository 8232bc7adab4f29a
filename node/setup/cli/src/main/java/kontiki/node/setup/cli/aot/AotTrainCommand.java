package kontiki.node.setup.cli.aot;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.base.cli.RootCommand;
import kontiki.base.process.CommandRunner;
import kontiki.base.time.Poller;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.host.containerd.ContainerdSetup;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.host.system.HostMounts;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.supervisor.ComponentLauncher;
import kontiki.node.setup.supervisor.ComponentPhase;
import kontiki.node.setup.supervisor.ComponentReport;
import kontiki.node.setup.supervisor.LocalCertificateRenewer;
import kontiki.node.setup.supervisor.ProcessSpec;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.node.setup.supervisor.SupervisedComponent;
import kontiki.node.setup.supervisor.Supervisor;
import kontiki.node.setup.supervisor.SupervisorStateFile;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.CommandTls;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs a small cluster once, with the same processes as {@code up}, so that each JVM records an AOT
 * cache (JEP 514, 515) of its classes and hot method profiles. This process acts as the supervisor.
 * The container runtime is a fake. {@code node/distribution/installation/record} runs this command
 * in a separate network namespace, where the cluster's addresses and ports are free and the proxy's
 * rules affect nothing else.
 */
@Command(
    name = "train",
    description =
        "Run a small cluster once to record the AOT caches (used by"
            + " node/distribution/installation/record).")
public final class AotTrainCommand extends HostCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(240);

  /** Extra time for node components, whose packages a first {@code up} may still be installing. */
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(60);

  /** The header lines of /proc/net/dev. If only one interface follows, it is lo. */
  private static final int HEADER_LINES = 2;

  @Option(
      names = "--into",
      required = true,
      paramLabel = "DIR",
      description = "Output directory for the caches.")
  private Path outputDirectory = Path.of("");

  @Option(
      names = "--up",
      paramLabel = "DIR",
      description = "Only act like 'up', with the training cluster that runs in this directory.")
  private @Nullable Path runningCluster;

  @Option(
      names = "--commands",
      paramLabel = "DIR",
      description = "Only run short commands, with the training cluster in this directory.")
  private @Nullable Path commandCluster;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (commandCluster != null) {
      CommandTls.warmUp();
      CommandAotTraining.run(RootCommand.of(spec), new ClusterDataDirLayout(commandCluster));
      return 0;
    }
    if (runningCluster != null) {
      UpAotTraining.run(RootCommand.of(spec), new ClusterDataDirLayout(runningCluster));
      return 0;
    }
    long links = Files.readAllLines(Path.of("/proc/self/net/dev")).size() - HEADER_LINES;
    if (links != 1 || !DirectoryTrees.isEmpty(Path.of("/sys/fs/cgroup"))) {
      throw new IOException(
          "this command must run in separate namespaces, with no network and no cgroups: use"
              + " node/distribution/installation/record");
    }
    CommandRunner.run("ip", "link", "set", "lo", "up");
    for (String address :
        List.of(
            ClusterSlot.DEFAULT.hostIp(IpFamily.IPV4),
            ClusterSlot.DEFAULT.nodeAddress(IpFamily.IPV4, 1))) {
      CommandRunner.run("ip", "addr", "add", address + "/24", "dev", "lo");
    }
    Path directory = Files.createTempDirectory("kontiki-train");
    try {
      train(directory);
    } finally {
      // The kubelet leaves its directory mounted on exit, because its pods normally keep running.
      HostMounts.detachBelow(directory);
      DirectoryTrees.delete(directory);
    }
    return 0;
  }

  private void train(Path directory) throws IOException, InterruptedException {
    ClusterSpec spec = UpAotTraining.prepareCluster(directory);
    ClusterDataDirLayout layout = spec.layout();
    String node = ClusterSlot.DEFAULT.nodeName(1);
    Files.createDirectories(layout.cniConfiguration(node));
    PkiDirectory pki = PkiDirectory.open(layout.pki());
    ProcessTopology topology = new ProcessTopology(spec, pki);
    List<ProcessSpec> processes =
        topology.processes().stream()
            .filter(process -> !process.name().equals(ContainerdSetup.componentName(node)))
            .map(this::withRecording)
            .toList();
    ClusterProcessFinder running = new ClusterProcessFinder(spec.id());
    try (FakeCriServer _ = new FakeCriServer(layout.runtimeSocket(node))) {
      InstantSource clock = InstantSource.system();
      LocalCertificateRenewer renewal = new LocalCertificateRenewer(layout, pki, clock);
      Thread supervisor = supervise(new Supervisor(spec, processes, renewal, clock));
      try {
        awaitHealth(layout, processes);
        runWorkload(directory);
      } finally {
        supervisor.interrupt();
        supervisor.join();
        processes.reversed().forEach(process -> stopAndAwaitCache(running, process.name()));
      }
    } finally {
      running.all().forEach(ProcessIdentity::kill);
    }
    new EtcdAotTraining(
            RootCommand.of(this.spec), directory.resolve("alone"), pki, aotCacheOption("etcd.aot"))
        .run();
  }

  /** Returns the process with AOT recording enabled, and outside its node's namespaces. */
  private ProcessSpec withRecording(ProcessSpec process) {
    String cache = process.name().substring(process.name().indexOf('/') + 1) + ".aot";
    SortedMap<String, String> environment = new TreeMap<>(process.environment());
    environment.put(ComponentLauncher.JVM_OPTIONS_VARIABLE, aotCacheOption(cache));
    return new ProcessSpec(
        process.name(),
        Optional.empty(),
        process.command(),
        environment,
        process.log(),
        process.components());
  }

  private String aotCacheOption(String cache) {
    return "-XX:AOTCacheOutput=" + outputDirectory.resolve(cache);
  }

  private static Thread supervise(Supervisor supervisor) {
    return Thread.ofPlatform()
        .start(() -> {
          try {
            supervisor.run();
          } catch (IOException failed) {
            System.err.println("error: the supervisor failed during AOT training: " + failed);
          } catch (InterruptedException done) {
            Thread.currentThread().interrupt();
          }
        });
  }

  /** The commands also give the components their load. */
  private void runWorkload(Path directory) throws IOException {
    String into = "--into=" + outputDirectory;
    record("kontiki.aot", "train", into, "--commands=" + directory);
    run("kv", "put", "train/0", "value", "--data-dir=" + directory);
    record("kv.aot", "kv", "get", "train/0", "--data-dir=" + directory);
    record("up.aot", "train", into, "--up=" + directory);
  }

  /** Records a command that has its own cache, in a separate process. */
  private void record(String cache, String... arguments) throws IOException {
    ProcessBuilder command = new ProcessBuilder(System.getenv(ComponentLauncher.SCRIPT_VARIABLE));
    command.command().addAll(List.of(arguments));
    Map<String, String> environment = command.environment();
    environment.put(
        ComponentLauncher.JVM_OPTIONS_VARIABLE,
        aotCacheOption(cache) + " -XX:TieredStopAtLevel=1 -Dpicocli.disable.closures=true");
    environment.put("LC_ALL", "C"); // so that the cache has what a caller without a locale needs
    CommandRunner.Result result = CommandRunner.tryRun(command, "", TIMEOUT);
    if (!result.isSuccess()) {
      throw new IOException("cannot record " + cache + ": " + result.lastLine());
    }
  }

  /** Stops a process and waits until it has written its cache. */
  private static void stopAndAwaitCache(ClusterProcessFinder running, String name) {
    Optional<ProcessIdentity> process = running.component(name);
    process.ifPresent(ProcessIdentity::terminate);
    if (!Poller.until(TIMEOUT, () -> process.filter(ProcessIdentity::isAlive).isEmpty())) {
      System.err.println("error: " + name + " did not exit, so its cache is missing");
    }
  }

  private int run(String... arguments) {
    return RootCommand.of(spec)
        .execute(
            new PrintWriter(Writer.nullWriter()), new PrintWriter(Writer.nullWriter()), arguments);
  }

  /**
   * Waits for the components to become healthy by polling the supervisor's state file, which adds
   * nothing to the recordings. A host that only runs etcd may lack the node packages; node
   * processes are then recorded only partially.
   */
  private static void awaitHealth(ClusterDataDirLayout layout, List<ProcessSpec> processes)
      throws IOException {
    List<String> components =
        processes.stream()
            .flatMap(item -> item.components().stream())
            .map(SupervisedComponent::name)
            .toList();
    List<String> controlPlane = components.stream().filter(name -> !name.contains("/")).toList();
    if (!Poller.until(TIMEOUT, () -> healthy(layout).containsAll(controlPlane))) {
      throw new IOException("the cluster for AOT training did not start: " + reports(layout));
    }
    if (!Poller.until(NODE_TIMEOUT, () -> healthy(layout).containsAll(components))) {
      reports(layout).stream()
          .filter(item -> item.phase() != ComponentPhase.RUNNING)
          .forEach(item ->
              System.err.println(
                  "warning: "
                      + item.name()
                      + " was only partially recorded: "
                      + item.problem()
                      + "; for a full recording, install the packages that 'kontiki up' installs"
                      + " and run mvn package -Paot"));
    }
  }

  private static Set<String> healthy(ClusterDataDirLayout layout) {
    return reports(layout).stream()
        .filter(item -> item.phase() == ComponentPhase.RUNNING)
        .map(ComponentReport::name)
        .collect(Collectors.toSet());
  }

  private static List<ComponentReport> reports(ClusterDataDirLayout layout) {
    try {
      return SupervisorStateFile.read(layout.state());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
