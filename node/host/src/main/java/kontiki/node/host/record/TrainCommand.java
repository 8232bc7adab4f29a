package kontiki.node.host.record;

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
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import kontiki.node.host.Main;
import kontiki.node.host.bringup.Bringup;
import kontiki.node.host.bringup.Timeline;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.Processes;
import kontiki.node.host.machine.ClusterProcesses;
import kontiki.node.host.machine.Mounts;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.supervise.CertificateRenewal;
import kontiki.node.host.supervise.Component;
import kontiki.node.host.supervise.ComponentReport;
import kontiki.node.host.supervise.Launcher;
import kontiki.node.host.supervise.Phase;
import kontiki.node.host.supervise.ProcessSpec;
import kontiki.node.host.supervise.StateFile;
import kontiki.node.host.supervise.Supervisor;
import kontiki.node.host.supervise.Topology;
import kontiki.node.host.teardown.Patience;
import kontiki.node.host.teardown.Trees;
import kontiki.node.proxy.program.CommandRunner;
import kontiki.pki.ca.PkiDirectory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs a small cluster once, with the same processes as {@code up}, so that each JVM records an AOT
 * cache (JEP 514, 515) of its classes and hot method profiles. This process is recorded too: it
 * acts as the supervisor and runs CLI commands. The container runtime is a fake. {@code .ci/record}
 * runs this command in a separate network namespace, where the cluster's addresses and ports are
 * free and the proxy's rules affect nothing else.
 */
@Command(
    name = "train",
    mixinStandardHelpOptions = true,
    description = "Run a small cluster once to record the AOT caches (used by .ci/record).")
public final class TrainCommand implements Callable<Integer> {
  private static final Duration PATIENCE = Duration.ofSeconds(240);

  /**
   * Extra time for node components. A first {@code up} may still be installing the packages they
   * need.
   */
  private static final Duration PATIENCE_WITH_NODE = Duration.ofSeconds(60);

  /** The header lines of /proc/net/dev. If only one interface follows, it is lo. */
  private static final int HEADER_LINES = 2;

  private static final int ROUNDS = 3;

  @Option(
      names = "--into",
      required = true,
      paramLabel = "DIR",
      description = "Output directory for control-plane.aot, node.aot, etcd.aot and kv.aot.")
  private Path into = Path.of("");

  /** Called by picocli. */
  public TrainCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    long links = Files.readAllLines(Path.of("/proc/self/net/dev")).size() - HEADER_LINES;
    if (links != 1 || !Trees.isEmpty(Path.of("/sys/fs/cgroup"))) {
      throw new IOException(
          "this command must run in separate namespaces, with no network and no cgroups: use"
              + " .ci/record");
    }
    CommandRunner.run("ip", "link", "set", "lo", "up");
    for (String address : List.of(Addresses.MACHINE, Addresses.nodeAddress(1))) {
      CommandRunner.run("ip", "addr", "add", address + "/24", "dev", "lo");
    }
    Path folder = Files.createTempDirectory("kontiki-train");
    try {
      train(folder);
    } finally {
      // The kubelet leaves its directory mounted on exit, because its pods normally keep running.
      Mounts.detachBelow(folder);
      Trees.delete(folder);
    }
    return 0;
  }

  private void train(Path folder) throws IOException, InterruptedException {
    ClusterSpec spec =
        new ClusterSpec(
            UUID.randomUUID().toString(),
            ClusterSpec.thisMachine(),
            folder,
            1,
            1,
            Processes.SHARED,
            Optional.empty());
    Layout layout = spec.layout();
    String node = Addresses.nodeName(1);
    Files.createDirectories(layout.temporary());
    Files.createDirectories(layout.cniConfiguration(node));
    spec.write(layout.spec());
    Timeline nobody = new Timeline(new PrintWriter(Writer.nullWriter()));
    PkiDirectory pki = new Bringup(spec, nobody).issue();
    Topology topology = new Topology(spec, pki);
    List<ProcessSpec> processes =
        topology.processes().stream()
            .filter(process -> !process.name().equals(Topology.engineName(1)))
            .map(this::recorded)
            .toList();
    ClusterProcesses running = new ClusterProcesses(spec.id());
    try (PretendedEngine engine = new PretendedEngine(layout.engineSocket(node))) {
      assert engine != null;
      InstantSource clock = InstantSource.system();
      CertificateRenewal renewal = new CertificateRenewal(layout, pki, clock);
      Thread supervisor = supervise(new Supervisor(spec, processes, renewal, clock));
      try {
        awaitHealth(layout, processes);
        exercise(folder);
      } finally {
        supervisor.interrupt();
        supervisor.join();
        processes.reversed().forEach(process -> end(running, process.name()));
      }
    } finally {
      running.all().forEach(ProcessIdentity::kill);
    }
    new StoreTraining(folder.resolve("alone"), pki, record("etcd.aot")).run();
  }

  /** Returns the process with AOT recording enabled, and outside its node's namespaces. */
  private ProcessSpec recorded(ProcessSpec process) {
    String cache = process.name().substring(process.name().indexOf('/') + 1) + ".aot";
    SortedMap<String, String> environment = new TreeMap<>(process.environment());
    environment.merge(Launcher.OPTIONS, record(cache), (options, more) -> options + " " + more);
    return new ProcessSpec(
        process.name(),
        Optional.empty(),
        process.command(),
        environment,
        process.log(),
        process.components());
  }

  private String record(String cache) {
    return "-XX:AOTCacheOutput=" + into.resolve(cache);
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

  /** Runs the commands that a new user typically runs first, some of them several times. */
  private void exercise(Path folder) throws IOException, InterruptedException {
    String admin = "--kubeconfig=" + new Layout(folder).adminKubeconfig();
    run("status", "--data-dir=" + folder);
    Path manifest = Files.writeString(folder.resolve("train.yaml"), MANIFEST);
    run("ctl", "apply", "-f", manifest.toString(), admin);
    for (int i = 0; i < ROUNDS; i++) {
      run("ctl", "get", "pods", "-o", "wide", admin);
      run("ctl", "scale", "deployment/train", "--replicas=" + i % 3, admin);
      run("kv", "put", "train/" + i, "value", "--data-dir=" + folder);
      run("kv", "get", "--prefix", "train/", "--data-dir=" + folder);
    }
    run("ctl", "create", "deployment", "web", "--image=nginx", "--replicas=0", admin);
    run("ctl", "rollout", "status", "deployment/web", "--timeout=5s", admin);
    run("ctl", "expose", "deployment", "web", "--port=80", admin);
    run("ctl", "get", "service", "web", "-o", "jsonpath={.spec.ports[0].port}", admin);
    run("ctl", "describe", "deployment", "train", admin);
    run("ctl", "delete", "-f", manifest.toString(), "--wait=false", admin);
    run("--help");
    recordKv(folder);
  }

  /** Records the {@code kv} command in a separate process, which has a short class path. */
  private void recordKv(Path folder) throws IOException, InterruptedException {
    ProcessBuilder command =
        new ProcessBuilder(
            System.getenv(Launcher.SCRIPT), "kv", "get", "train/0", "--data-dir=" + folder);
    Map<String, String> environment = command.environment();
    environment.put(
        Launcher.OPTIONS, record("kv.aot") + " -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m");
    int code =
        command
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start()
            .waitFor();
    if (code != 0) {
      throw new IOException("cannot record the kv command: exit code " + code);
    }
  }

  /** Stops a process and waits until it has written its cache. */
  private static void end(ClusterProcesses running, String name) {
    Optional<ProcessIdentity> process = running.component(name);
    process.ifPresent(ProcessIdentity::terminate);
    if (!Patience.until(PATIENCE, () -> process.filter(ProcessIdentity::isAlive).isEmpty())) {
      System.err.println("error: " + name + " did not exit, so its cache is missing");
    }
  }

  private static int run(String... arguments) {
    return Main.run(
        new PrintWriter(Writer.nullWriter()), new PrintWriter(Writer.nullWriter()), arguments);
  }

  /**
   * Waits for the components to become healthy by polling the supervisor's state file, which adds
   * nothing to the recordings. A host that only runs etcd may lack the node packages; node
   * processes are then recorded only partially.
   */
  private static void awaitHealth(Layout layout, List<ProcessSpec> processes) throws IOException {
    List<String> components =
        processes.stream().flatMap(one -> one.components().stream()).map(Component::name).toList();
    List<String> control = components.stream().filter(name -> !name.contains("/")).toList();
    if (!Patience.until(PATIENCE, () -> healthy(layout).containsAll(control))) {
      throw new IOException("the cluster for AOT training did not start: " + reports(layout));
    }
    if (!Patience.until(PATIENCE_WITH_NODE, () -> healthy(layout).containsAll(components))) {
      reports(layout).stream()
          .filter(one -> one.phase() != Phase.RUNNING)
          .forEach(one ->
              System.err.println(
                  "warning: "
                      + one.name()
                      + " was only partially recorded: "
                      + one.problem()
                      + "; for a full recording, install the packages that 'kontiki up' installs"
                      + " and run .ci/build and .ci/record"));
    }
  }

  private static Set<String> healthy(Layout layout) {
    return reports(layout).stream()
        .filter(one -> one.phase() == Phase.RUNNING)
        .map(ComponentReport::name)
        .collect(Collectors.toSet());
  }

  private static List<ComponentReport> reports(Layout layout) {
    try {
      return StateFile.read(layout.state());
    } catch (IOException unread) {
      throw new UncheckedIOException(unread);
    }
  }

  /** The policy is included because its expression loads the CEL compiler. */
  private static final String MANIFEST =
      """
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata:
        name: train
      spec:
        matchConstraints:
          resourceRules:
          - apiGroups: [apps]
            apiVersions: [v1]
            operations: [CREATE, UPDATE]
            resources: [deployments]
        validations:
        - expression: object.spec.replicas < 100 && object.metadata.name.startsWith('train')
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata:
        name: train
      spec:
        policyName: train
        validationActions: [Deny]
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: train
      spec:
        replicas: 2
        selector:
          matchLabels:
            app: train
        template:
          metadata:
            labels:
              app: train
          spec:
            terminationGracePeriodSeconds: 1
            containers:
            - name: train
              image: kontiki/kubia
      """;
}
