package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.fault.FaultPhase;
import kontiki.chaos.fault.FaultSchedule;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.workload.CallRecorder;

/**
 * One chaos run against a full cluster: starts it, injects component faults while clients send
 * requests, waits for recovery, reads the store's changes and removes the cluster. The history is
 * checked by {@link ClusterCheckers}. Runs on the caller's thread; faults are injected from a
 * separate thread.
 */
public final class KubernetesChaosRun {
  private static final String NAMESPACE = "chaos";
  static final Duration HEALTHY_TIMEOUT = Duration.ofMinutes(4);
  private static final Duration WATCH_TIMEOUT = Duration.ofMinutes(1);

  /**
   * The parameters of a run.
   *
   * @param faults the faults to inject; may be empty
   * @param quietPeriod the delay before each fault
   * @param clients the number of clients that modify objects
   * @param history the history file to create in the run directory; must not exist
   */
  public record Plan(
      long seed,
      Duration time,
      List<FaultKind> faults,
      Duration quietPeriod,
      int clients,
      Path history) {}

  private final Plan plan;
  private final ChaosKubernetesCluster cluster;
  private final PrintWriter out;
  private final CallRecorder recorder = new CallRecorder();

  /**
   * @param launcher the {@code kontiki} executable
   * @param members the number of etcd members: 1 or 3
   * @param hosts the number of hosts: 1, or 3 with a member on each
   */
  public KubernetesChaosRun(
      Plan plan, Path directory, String launcher, int members, int hosts, PrintWriter out) {
    this.plan = plan;
    this.cluster =
        hosts == 1
            ? new SingleHostCluster(directory, launcher, members, plan.faults())
            : new ThreeHostCluster(directory, launcher, plan.faults());
    this.out = out;
  }

  /** Parses fault names. Throws IllegalArgumentException if one does not apply to components. */
  public static List<FaultKind> faults(List<String> flags) {
    if (flags.equals(List.of("none"))) {
      return List.of();
    }
    if (flags.equals(List.of("all"))) {
      return ComponentFaultDriver.DEFAULT_KINDS;
    }
    var kinds = flags.stream().map(FaultKind::of).toList();
    for (var kind : kinds) {
      if (!ComponentFaultDriver.SUPPORTED_KINDS.contains(kind)) {
        throw new IllegalArgumentException(
            kind.flag()
                + " requires --target store: a cluster supports only "
                + ComponentFaultDriver.SUPPORTED_KINDS.stream()
                    .map(FaultKind::flag)
                    .collect(Collectors.joining(",")));
      }
    }
    return kinds;
  }

  /**
   * Executes the run and writes its history. The cluster is removed afterwards, even if the thread
   * is interrupted or the process is terminated.
   *
   * @throws IOException if the cluster does not start, does not recover, or cannot be stopped
   */
  public void run() throws IOException, InterruptedException {
    // The hook does nothing if the cluster has already been removed.
    Runtime.getRuntime().addShutdownHook(new Thread(this::stopCluster, "end-cluster"));
    try (cluster) {
      long start = System.nanoTime();
      cluster.start();
      log(
          "cluster with %d components ready after %.1f s",
          cluster.components().size(), secondsSince(start));
      try (var history = HistoryFile.create(plan.history())) {
        history.append(
            new HistoryEvent.Started(
                history.nanos(), plan.seed(), "cluster", InstantSource.system().millis()));
        record(history);
      }
    }
    log("cluster removed");
  }

  private void stopCluster() {
    try {
      cluster.close();
    } catch (IOException e) {
      log("error: %s", e);
    }
  }

  private void record(HistoryFile history) throws IOException, InterruptedException {
    try (var api = cluster.connect();
        var streams = cluster.connect();
        var upstreamDns = cluster.startUpstreamDns();
        var changeLog =
            new ChaosObjectChangeRecorder(
                cluster.storeMembers(), cluster.storeIdentity(), NAMESPACE, history)) {
      var session = new RecordingApiClient(api, NAMESPACE, history, recorder);
      var workloads = new ChaosPodWorkloads(session);
      long start = System.nanoTime();
      String service = workloads.start(cluster.nodes());
      var statefulSet = new StatefulSetWorkload(session, workloads);
      statefulSet.start();
      // If nodes are killed or run out of a resource, no pod stays undisturbed.
      boolean usesUpResources = !ResourceFaultInjector.resources(plan.faults()).isEmpty();
      boolean nodesStayUp = !plan.faults().contains(FaultKind.KILL_NODE) && !usesUpResources;
      Optional<UndisturbedPods> undisturbed =
          nodesStayUp ? Optional.of(new UndisturbedPods(session)) : Optional.empty();
      log("workloads running after %.1f s", secondsSince(start));
      var watchers = new ChaosWorkerThreads();
      var watches =
          watches(new RecordingApiClient(streams, NAMESPACE, history, recorder), watchers);
      var processes = new ChaosPodProcessTracker(history);
      watchers.start("pod-processes", processes::scan);
      watchers.start("named-pods", workloads::recreateNamedPods);
      var work = new ChaosWorkerThreads();
      ConfigMapWorkload.start(work, session, plan.clients(), plan.seed());
      LeaderElectionWorkload.start(work, session, plan.seed());
      var podRandom = random(0);
      work.start("disturb", () -> workloads.disturb(podRandom));
      var statefulSetRandom = random(2);
      work.start("disturb-diaries", () -> statefulSet.disturb(statefulSetRandom));
      work.start("read-diaries", statefulSet::read);
      for (String node : nodesStayUp ? cluster.nodes() : List.<String>of()) {
        String pod = ChaosPodWorkloads.clientPod(node);
        String key = "services/" + ChaosPodWorkloads.STEADY;
        work.start("ask-" + node, new ServiceProber(session, processes, pod, key, service)::probe);
      }
      var dnsProber = new DnsProber(session, processes, cluster, service);
      var resources = new ResourceFaultInjector(cluster, session, plan.faults());
      injectFaults(
          history,
          resources,
          new KubernetesOutageFaultInjector(
              cluster, dnsProber, upstreamDns, new DiskFillPod(session, workloads), plan.time()));
      work.stop();
      if (!resources.hasRecovered()) {
        log("the cluster did not recover");
        watchers.stop();
        return;
      }
      long healed = System.nanoTime();
      cluster.awaitHealthy(HEALTHY_TIMEOUT);
      log("all components healthy after %.1f s", secondsSince(healed));
      if (usesUpResources) {
        workloads.replaceEvictedPods(cluster.nodes());
      }
      workloads.settle();
      statefulSet.settle();
      if (undisturbed.isPresent()) {
        undisturbed.get().verify();
      }
      dnsProber.probe(false);
      log("all workloads converged after %.1f s", secondsSince(healed));
      finish(session, changeLog, watches, watchers);
      processes.finish();
    }
  }

  private List<RecordingReflector> watches(RecordingApiClient session, ChaosWorkerThreads workers) {
    var watches = new ArrayList<RecordingReflector>();
    for (var kind : ChaosObjectKind.values()) {
      var watch = new RecordingReflector(kind, session, random(-1 - kind.ordinal()));
      watches.add(watch);
      workers.start("watch-" + kind.resource(), watch::listOrWatch);
    }
    return watches;
  }

  private RandomGenerator random(int number) {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(plan.seed() * 31 + number);
  }

  /** Lists every resource once more and waits for the watches and the change log to catch up. */
  private void finish(
      RecordingApiClient session,
      ChaosObjectChangeRecorder changeLog,
      List<RecordingReflector> watches,
      ChaosWorkerThreads watchers)
      throws IOException, InterruptedException {
    for (var kind : ChaosObjectKind.values()) {
      callOrFail(session, new ApiStep.List(kind.resource()));
    }
    changeLog.awaitRevision(
        callOrFail(session, new ApiStep.Create("configmaps/watched", "watched")), WATCH_TIMEOUT);
    for (int i = 0; i < watches.size(); i++) {
      watches
          .get(i)
          .awaitRevision(changeLog.lastRevision(ChaosObjectKind.values()[i]), WATCH_TIMEOUT);
    }
    watchers.stop();
    long end = callOrFail(session, new ApiStep.Create("configmaps/end", "end"));
    changeLog.awaitRevision(end, WATCH_TIMEOUT);
    session.history().append(new HistoryEvent.LogEnded(session.history().nanos(), end));
  }

  /** Sends a request that a healthy cluster must acknowledge, and returns its revision. */
  private static long callOrFail(RecordingApiClient session, ApiStep step)
      throws IOException, InterruptedException {
    var outcome = session.call(step);
    if (outcome instanceof OperationOutcome.Acknowledged response) {
      return response.revision();
    }
    throw new IOException(
        "the cluster has recovered but did not acknowledge " + step + ": " + outcome);
  }

  private void injectFaults(
      HistoryFile history, ResourceFaultInjector resources, KubernetesOutageFaultInjector outages)
      throws IOException, InterruptedException {
    new FaultPhase(history, () -> recorder.progress().toString(), out)
        .run(
            plan.time(),
            (note, stopped) ->
                plan.faults().isEmpty()
                    ? () -> {}
                    : new ComponentFaultDriver(
                            cluster,
                            outages,
                            resources,
                            new FaultSchedule(random(1), plan.faults(), plan.quietPeriod()),
                            note,
                            stopped)
                        ::run);
  }

  private void log(String format, Object... arguments) {
    out.printf(format + "%n", arguments);
    out.flush();
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
