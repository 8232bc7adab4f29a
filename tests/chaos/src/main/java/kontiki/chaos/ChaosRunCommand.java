package kontiki.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.cluster.FaultyDisk;
import kontiki.chaos.cluster.MemberClocks;
import kontiki.chaos.cluster.PacketLossInjector;
import kontiki.chaos.cluster.ProcessCluster;
import kontiki.chaos.container.ContainerMemberRuntime;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.fault.FaultKind.Requirement;
import kontiki.chaos.report.ChaosHtmlReport;
import kontiki.chaos.workload.ChaosWorkloadKind;
import kontiki.chaos.workload.ChaosWorkloadSettings;
import kontiki.chaos.workload.CompositeWorkload;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kontiki chaos run}: executes one chaos run and writes its report. */
@Command(
    name = "run",
    description = {
      "Start a store on loopback, inject faults while clients send requests, heal the store, and"
          + " check the history.",
      "Exits with 0 if every checker finds the history valid and enough requests succeeded."
    })
final class ChaosRunCommand implements Callable<Integer> {
  private static final int MAX_SECONDS = 24 * 3600;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--target",
      paramLabel = "TARGET",
      description =
          "store, or cluster for a full two-node cluster as started by 'kontiki up'; cluster"
              + " requires root (default: store).")
  private String target = "store";

  @Option(names = "--members", paramLabel = "N", description = "1, 3 or 5 (default: 3).")
  private int members = 3;

  @Option(
      names = "--hosts",
      paramLabel = "N",
      description =
          "With --target cluster: 1, or 3 for control plane hosts in namespaces, as set up by"
              + " 'kontiki init' and 'kontiki join' (default: 1).")
  private int hosts = 1;

  @Option(
      names = "--time",
      paramLabel = "SECONDS",
      description = "How long to inject faults (default: 30).")
  private int seconds = 30;

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "FAULT",
      description = "all, none, or faults from 'kontiki chaos list' (default: all).")
  private List<String> faults = List.of("all");

  @Option(
      names = "--calm",
      paramLabel = "SECONDS",
      description =
          "Minimum delay before each fault; 8 lets the cluster recover fully in between (default:"
              + " 0).")
  private int quietSeconds;

  @Option(
      names = "--max-pause",
      paramLabel = "MS",
      description =
          "Fail if a fault that leaves a healthy majority pauses writes for longer; 3000 is three"
              + " election timeouts. Faults then do not overlap (default: no limit).")
  private @Nullable Integer maxPauseMillis;

  @Option(
      names = "--workload",
      split = ",",
      paramLabel = "NAME",
      description = "Workloads to run, from 'kontiki chaos list' (default: registers,append).")
  private List<String> workloads = List.of("registers", "append");

  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "Concurrent clients per workload (default: 9).")
  private int clients = ChaosWorkloadSettings.DEFAULT.clients();

  @Option(
      names = "--delay",
      paramLabel = "MS",
      description = "Delay between the requests of a datastore client (default: 5).")
  private int delayMillis = ChaosWorkloadSettings.DEFAULT.pauseMillis();

  @Option(
      names = "--seed",
      paramLabel = "NUMBER",
      description = "Seed of the fault schedule, to repeat a run (default: random).")
  private @Nullable Long seed;

  @Option(
      names = "--executable",
      paramLabel = "FILE",
      description = "A store binary that accepts etcd's flags (default: Kontiki's store).")
  private @Nullable Path executable;

  @Option(
      names = "--containers",
      description =
          "Run each member in a container, on a Docker daemon that the run starts and stops."
              + " Requires root and Debian's docker.io package.")
  private boolean containers;

  @ArgGroup(exclusive = false)
  private @Nullable ChaosExternalEtcdOptions externalStore;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory for data, logs and the history; must not exist (default: kontiki-chaos-SEED in"
              + " the temporary directory).")
  private @Nullable Path directory;

  @Override
  public Integer call() throws IOException, InterruptedException {
    var out = spec.commandLine().getOut();
    long chosen = seed != null ? seed : ThreadLocalRandom.current().nextLong(1, 1L << 32);
    out.println("seed " + chosen);
    checkNumbers();
    boolean isCluster =
        KubernetesChaosTarget.isSelected(target, spec.commandLine().getParseResult());
    var kinds = isCluster ? KubernetesChaosTarget.faults(members, faults) : selectStoreFaults();
    if (externalStore != null) {
      externalStore.check(spec.commandLine().getParseResult());
    }
    var dir =
        directory != null
            ? directory
            : Path.of(System.getProperty("java.io.tmpdir"))
                .resolve("kontiki-chaos-" + Long.toHexString(chosen));
    if (Files.exists(dir)) {
      throw new IllegalArgumentException(
          dir + " already exists: remove it, or choose another with --dir");
    }
    Files.createDirectories(dir);
    var runDirectory = new RunDirectory(dir);
    Files.writeString(dir.resolve(ChaosHtmlReport.COMMAND), reproduceCommand(chosen, kinds) + "\n");
    out.println("logs, history and report.html in " + dir);
    out.flush();
    var plan =
        new ChaosRun.Plan(
            chosen,
            Duration.ofSeconds(seconds),
            kinds,
            Duration.ofSeconds(quietSeconds),
            runDirectory.history());
    return ChaosCommand.printVerdicts(
        runAndReport(plan, runDirectory, isCluster), spec.commandLine());
  }

  /** Executes the run and writes its report, even if the run is aborted. */
  private List<CheckerVerdict> runAndReport(
      ChaosRun.Plan plan, RunDirectory runDirectory, boolean isCluster)
      throws IOException, InterruptedException {
    List<CheckerVerdict> verdicts;
    try {
      verdicts =
          isCluster
              ? KubernetesChaosTarget.run(
                  plan, clients, members, hosts, launcher(), spec.commandLine().getOut())
              : run(plan, runDirectory.path());
    } catch (IOException e) {
      runDirectory.writeFailure(e);
      throw e;
    }
    runDirectory.writeResults(verdicts);
    return verdicts;
  }

  /** Returns the command line that repeats this run, with the selected seed and faults. */
  private String reproduceCommand(long chosen, List<FaultKind> kinds) {
    var command = new StringBuilder("kontiki chaos run");
    for (var option : spec.commandLine().getParseResult().matchedOptions()) {
      if (option.arity().max() == 0) {
        command.append(' ').append(option.longestName());
      } else if (!List.of("--seed", "--faults", "--dir").contains(option.longestName())) {
        String value = String.join(",", option.originalStringValues());
        boolean isPlain = value.matches("[\\w./,:=-]+");
        command.append(' ').append(option.longestName()).append(' ');
        command.append(isPlain ? value : "'" + value.replace("'", "'\\''") + "'");
      }
    }
    if (externalStore == null) {
      String flags = kinds.stream().map(FaultKind::flag).collect(Collectors.joining(","));
      command.append(" --faults ").append(flags.isEmpty() ? "none" : flags);
    }
    return command + " --seed " + chosen;
  }

  private void checkNumbers() {
    if (!List.of(1, 3, 5).contains(members)) {
      throw new IllegalArgumentException("--members must be 1, 3 or 5, not " + members);
    }
    if (hosts != 1 && (hosts != 3 || members != 3)) {
      throw new IllegalArgumentException("--hosts must be 1, or 3 with three members");
    }
    if (seconds < 1 || seconds > MAX_SECONDS) {
      throw new IllegalArgumentException(
          "--time must be between 1 and " + MAX_SECONDS + " seconds");
    }
    if (delayMillis < 0) {
      throw new IllegalArgumentException("--delay must not be negative");
    }
    if (maxPauseMillis != null && maxPauseMillis < 1) {
      throw new IllegalArgumentException("--max-pause must be at least 1 ms");
    }
    if (maxPauseMillis != null && members == 1) {
      throw new IllegalArgumentException("--max-pause requires --members 3 or 5");
    }
    if (quietSeconds < 0 || quietSeconds > seconds) {
      throw new IllegalArgumentException(
          "--calm must be between 0 and --time seconds, not " + quietSeconds);
    }
  }

  private List<FaultKind> selectStoreFaults() {
    workloads.forEach(ChaosWorkloadKind::of);
    if (containers && ContainerMemberRuntime.unsupportedReason().isPresent()) {
      throw new IllegalArgumentException(
          "cannot use --containers: " + ContainerMemberRuntime.unsupportedReason().get());
    }
    if (workloads.containsAll(List.of("registers", "kubernetes"))) {
      throw new IllegalArgumentException(
          "the registers and kubernetes workloads are each checked against all changes in the"
              + " store: run one at a time");
    }
    if (externalStore != null || faults.equals(List.of("none"))) {
      return List.of();
    }
    var missing = missingRequirements();
    if (faults.equals(List.of("all"))) {
      return Arrays.stream(FaultKind.values())
          .filter(FaultKind::isInAll)
          .filter(kind -> kind.needs().stream().noneMatch(missing::containsKey))
          .toList();
    }
    var chosen = faults.stream().map(FaultKind::of).toList();
    for (var kind : chosen) {
      for (var need : kind.needs()) {
        if (missing.containsKey(need)) {
          throw new IllegalArgumentException(
              "%s requires %s: %s".formatted(kind.flag(), need, missing.get(need)));
        }
      }
    }
    return chosen;
  }

  /** Returns the fault requirements that this cluster and host do not meet, with the reasons. */
  private Map<Requirement, String> missingRequirements() {
    var missing = new EnumMap<Requirement, String>(Requirement.class);
    if (members == 1) {
      missing.put(Requirement.PEERS, "use --members 3");
    }
    if (executable != null) {
      missing.put(Requirement.KONTIKI, "omit --executable");
    }
    missing.put(Requirement.CLUSTER, "use --target cluster");
    PacketLossInjector.unsupportedReason()
        .ifPresent(reason -> missing.put(Requirement.PACKETS, reason));
    try {
      FaultyDisk.unsupportedReason().ifPresent(reason -> missing.put(Requirement.DISKS, reason));
    } catch (IOException e) {
      missing.put(Requirement.DISKS, String.valueOf(e.getMessage()));
    }
    try {
      var _ = MemberClocks.library();
    } catch (IOException e) {
      missing.put(Requirement.CLOCKS, String.valueOf(e.getMessage()));
    }
    return missing;
  }

  private List<CheckerVerdict> run(ChaosRun.Plan plan, Path dir)
      throws IOException, InterruptedException {
    var load =
        new ChaosWorkloadSettings(clients, delayMillis, ChaosWorkloadSettings.DEFAULT.maxCalls());
    var work =
        new CompositeWorkload(
            workloads.stream()
                .distinct()
                .map(name -> ChaosWorkloadKind.of(name).create(load, plan.seed()))
                .toList());
    if (externalStore != null) {
      return externalStore.run(plan, work, spec.commandLine().getOut());
    }
    try (var cluster = start(dir, Set.copyOf(plan.faults()))) {
      var shutdownHook = new Thread(cluster::close, "end-members");
      Runtime.getRuntime().addShutdownHook(shutdownHook);
      try {
        var maxPause = maxPauseMillis == null ? null : Duration.ofMillis(maxPauseMillis);
        return new ChaosRun(plan, maxPause, spec.commandLine().getOut()).run(cluster, work);
      } finally {
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
      }
    }
  }

  private ProcessCluster start(Path dir, Set<FaultKind> prepared) throws IOException {
    return containers
        ? ProcessCluster.start(
            dir, storeCommand(), members, prepared, ContainerMemberRuntime.open(dir))
        : ProcessCluster.start(dir, storeCommand(), members, prepared);
  }

  private static String launcher() {
    String launcher = System.getenv("KONTIKI_LAUNCHER");
    if (launcher == null) {
      throw new IllegalArgumentException("not started by the 'kontiki' launcher: set --executable");
    }
    return launcher;
  }

  /** Returns a member's command. Only the Kontiki launcher needs the {@code etcd} subcommand. */
  private List<String> storeCommand() {
    var command = new ArrayList<String>();
    if (executable != null) {
      command.add(executable.toAbsolutePath().toString());
    } else {
      command.add(launcher());
    }
    if (Path.of(command.getFirst()).endsWith("kontiki")) {
      command.add("etcd");
    }
    return command;
  }
}
