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
import kontiki.chaos.history.Event;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.Outcome;

/**
 * One chaos run against a full cluster: starts it, injects component faults while clients send
 * requests, waits for recovery, reads the store's changes and removes the cluster. The history is
 * checked by {@link ClusterPromises}. Runs on the caller's thread; faults are injected from a
 * separate thread.
 */
public final class KubernetesRun {
  private static final int NODES = 2;
  private static final String NAMESPACE = "chaos";
  static final Duration HEALTHY_WITHIN = Duration.ofMinutes(4);
  private static final Duration TOLD_WITHIN = Duration.ofMinutes(1);

  /**
   * The parameters of a run.
   *
   * @param faults the faults to inject; may be empty
   * @param calm the delay before each fault
   * @param clients the number of clients that modify objects
   * @param history the history file to create in the run directory; must not exist
   */
  public record Plan(
      long seed, Duration time, List<FaultKind> faults, Duration calm, int clients, Path history) {}

  private final Plan plan;
  private final DevelopmentCluster cluster;
  private final PrintWriter out;
  private final Tally tally = new Tally();

  /**
   * @param launcher the {@code kontiki} executable
   * @param members the number of etcd members: 1 or 3
   */
  public KubernetesRun(Plan plan, Path folder, String launcher, int members, PrintWriter out) {
    this.plan = plan;
    this.cluster =
        new DevelopmentCluster(
            folder, launcher, members, NODES, plan.faults().contains(FaultKind.FULL_DISK));
    this.out = out;
  }

  /**
   * Parses the fault names from the command line.
   *
   * @throws IllegalArgumentException if a fault does not apply to cluster components
   */
  public static List<FaultKind> faults(List<String> flags) {
    if (flags.equals(List.of("none"))) {
      return List.of();
    }
    if (flags.equals(List.of("all"))) {
      return ComponentFaults.KINDS;
    }
    var kinds = flags.stream().map(FaultKind::of).toList();
    for (var kind : kinds) {
      if (!ComponentFaults.ALL.contains(kind)) {
        throw new IllegalArgumentException(
            kind.flag()
                + " requires --target store: a cluster supports only "
                + ComponentFaults.ALL.stream()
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
    Runtime.getRuntime().addShutdownHook(new Thread(this::end, "end-cluster"));
    try (cluster) {
      long start = System.nanoTime();
      cluster.start();
      say(
          "cluster with %d components ready after %.1f s",
          cluster.components().size(), since(start));
      try (var history = HistoryFile.create(plan.history())) {
        history.append(
            new Event.Started(
                history.nanos(), plan.seed(), "cluster", InstantSource.system().millis()));
        record(history);
      }
    }
    say("cluster removed");
  }

  private void end() {
    try {
      cluster.close();
    } catch (IOException e) {
      say("error: %s", e);
    }
  }

  private void record(HistoryFile history) throws IOException, InterruptedException {
    try (var api = cluster.connect();
        var streams = cluster.connect();
        var outside = cluster.serveNames();
        var record =
            new StoreRecord(cluster.storeMembers(), cluster.storeIdentity(), NAMESPACE, history)) {
      var session = new ApiSession(api, NAMESPACE, history, tally);
      var workloads = new Workloads(session);
      long start = System.nanoTime();
      String service = workloads.start(cluster.nodes());
      var diaries = new Diaries(session, workloads);
      diaries.start();
      // If nodes are killed, no pod stays undisturbed.
      boolean isCalm = !plan.faults().contains(FaultKind.KILL_NODE);
      Optional<Untouched> untouched =
          isCalm ? Optional.of(new Untouched(session)) : Optional.empty();
      say("workloads running after %.1f s", since(start));
      var watching = new Activity();
      var watches = watches(new ApiSession(streams, NAMESPACE, history, tally), watching);
      var processes = new PodProcesses(history);
      watching.start("pod-processes", processes::turn);
      watching.start("named-pods", workloads::keep);
      var work = new Activity();
      ObjectClients.start(work, session, plan.clients(), plan.seed());
      Electors.start(work, session, plan.seed());
      work.start("disturb", disturbance(workloads));
      work.start("disturb-diaries", disturbance(diaries));
      work.start("read-diaries", diaries::read);
      for (String node : isCalm ? cluster.nodes() : List.<String>of()) {
        String pod = Workloads.clientPod(node);
        String key = "services/" + Workloads.STEADY;
        work.start("ask-" + node, new ServiceCaller(session, processes, pod, key, service)::turn);
      }
      var names = new NameCaller(session, processes, cluster, service);
      struck(
          history,
          new MachineFaults(cluster, names, outside, new Glutton(session, workloads), plan.time()));
      work.stop();
      long healed = System.nanoTime();
      cluster.awaitHealthy(HEALTHY_WITHIN);
      say("all components healthy after %.1f s", since(healed));
      workloads.settle();
      diaries.settle();
      if (untouched.isPresent()) {
        untouched.get().settle();
      }
      names.turn(false);
      say("all workloads converged after %.1f s", since(healed));
      finish(session, record, watches, watching);
      processes.finish();
    }
  }

  private Activity.Turn disturbance(Workloads workloads) {
    var random = random(0);
    return () -> workloads.disturb(random);
  }

  private Activity.Turn disturbance(Diaries diaries) {
    var random = random(2);
    return () -> diaries.disturb(random);
  }

  private List<ObjectWatch> watches(ApiSession session, Activity activity) {
    var watches = new ArrayList<ObjectWatch>();
    for (var kind : Kind.values()) {
      var watch = new ObjectWatch(kind, session, random(-1 - kind.ordinal()));
      watches.add(watch);
      activity.start("watch-" + kind.resource(), watch::turn);
    }
    return watches;
  }

  private RandomGenerator random(int number) {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(plan.seed() * 31 + number);
  }

  /** Lists every resource once more and waits for the watches and the change log to catch up. */
  private void finish(
      ApiSession session, StoreRecord record, List<ObjectWatch> watches, Activity watching)
      throws IOException, InterruptedException {
    for (var kind : Kind.values()) {
      last(session, new ApiStep.List(kind.resource()));
    }
    record.comeTo(last(session, new ApiStep.Create("configmaps/watched", "watched")), TOLD_WITHIN);
    for (int i = 0; i < watches.size(); i++) {
      watches.get(i).owes(record.last(Kind.values()[i]), TOLD_WITHIN);
    }
    watching.stop();
    long end = last(session, new ApiStep.Create("configmaps/end", "end"));
    record.comeTo(end, TOLD_WITHIN);
    session.history().append(new Event.LogEnded(session.history().nanos(), end));
  }

  /** Sends a request that a healthy cluster must acknowledge, and returns its revision. */
  private static long last(ApiSession session, ApiStep step)
      throws IOException, InterruptedException {
    var outcome = session.call(step);
    if (outcome instanceof Outcome.Acknowledged answer) {
      return answer.revision();
    }
    throw new IOException(
        "the cluster has recovered but did not acknowledge " + step + ": " + outcome);
  }

  private void struck(HistoryFile history, MachineFaults machines)
      throws IOException, InterruptedException {
    new FaultPhase(history, tally::toString, out)
        .run(
            plan.time(),
            (note, stopped) ->
                plan.faults().isEmpty()
                    ? () -> {}
                    : new ComponentFaults(
                            cluster,
                            machines,
                            new FaultSchedule(random(1), plan.faults(), plan.calm()),
                            note,
                            stopped)
                        ::run);
  }

  private void say(String format, Object... arguments) {
    out.printf(format + "%n", arguments);
    out.flush();
  }

  private static double since(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
