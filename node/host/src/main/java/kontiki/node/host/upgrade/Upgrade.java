package kontiki.node.host.upgrade;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.ApiServers;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.Release;
import kontiki.node.host.machine.ConnectionHold;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.plane.StoreMembers;
import kontiki.node.host.supervise.ComponentReport;
import kontiki.node.host.supervise.LogFile;
import kontiki.node.host.supervise.Phase;
import kontiki.node.host.supervise.StateFile;
import kontiki.node.host.supervise.SupervisorProcess;
import kontiki.node.host.supervise.Topology;
import kontiki.node.host.teardown.Patience;
import kontiki.node.host.upgrade.UpgradePlan.Part;
import kontiki.pki.ca.PkiDirectory;

/**
 * Restarts the processes in a plan one at a time, each after the previous one is healthy. The
 * supervisor goes first, because it starts all the others. If other control planes exist, the local
 * one is drained and restarted as a whole. Otherwise its processes restart in sequence while
 * clients wait for the API server. Not thread-safe.
 */
public final class Upgrade {
  private static final Duration ENDING = Duration.ofSeconds(20);
  private static final Duration LIMIT = Duration.ofSeconds(150);
  private static final Duration STORE_PATIENCE = Duration.ofSeconds(30);
  private static final long INTERVAL_MILLIS = 200;

  /** The time for clients that have just connected to send their request. */
  private static final Duration SETTLING = Duration.ofSeconds(1);

  /** The intended restart plus two crashes. */
  private static final int RESTARTS_LIMIT = 3;

  private final ClusterSpec spec;
  private final Layout layout;
  private final PkiDirectory pki;
  private final Consumer<String> progress;

  /**
   * Creates an upgrade for this host.
   *
   * @param progress receives a message after each step
   */
  public Upgrade(ClusterSpec spec, PkiDirectory pki, Consumer<String> progress) {
    this.spec = spec;
    this.layout = spec.layout();
    this.pki = pki;
    this.progress = progress;
  }

  /** Returns the URLs of the API servers on other hosts, from the locally stored list. */
  public static List<String> others(ClusterSpec spec) throws IOException {
    return spec.hasControlPlane() && spec.site().isMachine()
        ? ApiServers.read(spec).stream()
            .filter(server -> !server.equals(spec.site().server()))
            .map(server -> "https://" + server)
            .toList()
        : List.of();
  }

  /**
   * Runs the upgrade.
   *
   * @throws IOException if a component does not become healthy, with its name and last log line;
   *     later processes keep running unchanged
   */
  public void run(UpgradePlan plan) throws IOException, InterruptedException {
    List<Part> due = plan.due();
    List<Part> plane = due.stream().filter(Part::isOfControlPlane).toList();
    if (!plane.isEmpty()) {
      awaitSpareMember();
    }
    Optional<Part> supervisor = due.stream().filter(Part::isSupervisor).findFirst();
    if (supervisor.isPresent()) {
      replaceSupervisor(supervisor.get().process());
    }
    List<String> others = others(spec);
    if (!others.isEmpty() && !plane.isEmpty()) {
      try (Aside aside = Aside.step(spec, pki, others)) {
        assert aside != null;
        progress.accept("clients are redirected to the other API servers");
        restart(plane);
      }
    } else {
      restartInTurn(plane);
    }
    for (Part part : due) {
      if (!part.isSupervisor() && !part.isOfControlPlane()) {
        restart(List.of(part));
      }
    }
  }

  /**
   * Restarts the control plane in sequence. A single etcd member restarts together with the API
   * server, which cannot work without it.
   */
  private void restartInTurn(List<Part> plane) throws IOException, InterruptedException {
    List<Part> needed =
        plane.stream()
            .filter(part ->
                part.roles().contains(Topology.API_SERVER)
                    || (spec.members() == 1 && part.roles().contains(Topology.storeName(1))))
            .toList();
    for (Part part : plane) {
      if (!needed.contains(part)) {
        awaitSpareMember();
        restart(List.of(part));
      } else if (part.equals(needed.getLast())) {
        awaitSpareMember();
        restartWhileClientsWait(needed);
      }
    }
  }

  private void restartWhileClientsWait(List<Part> parts) throws IOException, InterruptedException {
    int before = restarts(parts);
    try (ConnectionHold hold = new ConnectionHold(spec.site().serverPort())) {
      hold.holdAll(SETTLING.plus(ENDING.multipliedBy(parts.size())));
      progress.accept("holding new API connections during the restart");
      Thread.sleep(SETTLING);
      parts.reversed().forEach(part -> end(List.of(part.process())));
      hold.holdUntilListening(LIMIT);
      awaitHealth(parts, before);
    }
  }

  /** Waits until enough etcd members are healthy to keep quorum while one restarts. */
  private void awaitSpareMember() throws IOException, InterruptedException {
    List<String> urls = Addresses.storeEndpoints(spec.members());
    SpareMember.await(() -> StoreMembers.outlook(urls, pki), STORE_PATIENCE);
  }

  private void replaceSupervisor(ProcessIdentity old) throws IOException {
    // The new supervisor's JVM starts while the old one is still supervising.
    try (SupervisorProcess next = SupervisorProcess.start(spec)) {
      end(List.of(old));
      next.begin();
    }
    boolean isThere =
        Patience.until(
            ENDING,
            () -> {
              try {
                return StateFile.supervisor(layout.state())
                    .filter(one -> !one.equals(old) && one.isAlive())
                    .isPresent();
              } catch (IOException unreadable) {
                return false;
              }
            });
    if (!isThere) {
      throw new IOException(
          "the supervisor did not start with "
              + Release.own()
              + "; "
              + LogFile.lastWords(layout.log(Topology.SUPERVISOR))
              + "; "
              + wayBack());
    }
    progress.accept("the supervisor runs " + Release.own());
  }

  private static void end(List<ProcessIdentity> processes) {
    processes.forEach(ProcessIdentity::terminate);
    if (!Patience.until(ENDING, () -> processes.stream().noneMatch(ProcessIdentity::isAlive))) {
      processes.forEach(ProcessIdentity::kill);
    }
  }

  private void restart(List<Part> parts) throws IOException, InterruptedException {
    int before = restarts(parts);
    end(parts.stream().map(Part::process).toList());
    awaitHealth(parts, before);
  }

  private void awaitHealth(List<Part> parts, int restartsBefore)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      Optional<ComponentReport> missing = missing(parts);
      if (missing.isEmpty()) {
        break;
      }
      if (System.nanoTime() > deadline || restarts(parts) - restartsBefore >= RESTARTS_LIMIT) {
        throw new IOException(failure(missing.get()));
      }
      TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
    }
    progress.accept(
        parts.stream().flatMap(part -> part.roles().stream()).collect(Collectors.joining(", "))
            + " healthy with "
            + Release.own());
  }

  private List<ComponentReport> reports(List<Part> parts) throws IOException {
    List<String> names = parts.stream().map(Part::name).toList();
    return StateFile.read(layout.state()).stream()
        .filter(report -> names.contains(report.processName()))
        .toList();
  }

  /** Returns the highest restart count among these processes. */
  private int restarts(List<Part> parts) throws IOException {
    return reports(parts).stream().mapToInt(ComponentReport::restarts).max().orElse(0);
  }

  /** Returns a component that is not yet healthy in a new process, or empty if all are. */
  private Optional<ComponentReport> missing(List<Part> parts) throws IOException {
    List<ProcessIdentity> old = parts.stream().map(Part::process).toList();
    return reports(parts).stream()
        .filter(report ->
            report.phase() != Phase.RUNNING
                || report.process().filter(one -> !old.contains(one)).isEmpty())
        .findFirst();
  }

  private String failure(ComponentReport report) {
    String line = LogFile.lastWords(layout.log(report.processName()));
    return report.name()
        + " did not become healthy with "
        + Release.own()
        + " ("
        + report.problem()
        + ")"
        + (line.isEmpty() ? "" : "; " + line)
        + "; its log is "
        + layout.log(report.processName())
        + "; "
        + wayBack();
  }

  private static String wayBack() {
    return "fix the problem and run this command again, or roll back: install the previous release"
               + " and run it with that";
  }
}
