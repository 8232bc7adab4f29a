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
 * Restarts what a plan names, one after another, each when the one before is healthy. The
 * supervisor is the first, because it starts all others. Where other control planes serve, that of
 * this machine stands aside and restarts as a whole; otherwise its parts follow each other, and
 * clients wait for the API server. For one thread.
 */
public final class Upgrade {
  private static final Duration ENDING = Duration.ofSeconds(20);
  private static final Duration LIMIT = Duration.ofSeconds(150);
  private static final Duration STORE_PATIENCE = Duration.ofSeconds(30);
  private static final long INTERVAL_MILLIS = 200;

  /** For those who have just connected to send their request. */
  private static final Duration SETTLING = Duration.ofSeconds(1);

  /** The one that is wanted, and two that nobody wants. */
  private static final int RESTARTS_LIMIT = 3;

  private final ClusterSpec spec;
  private final Layout layout;
  private final PkiDirectory pki;
  private final Consumer<String> progress;

  /**
   * Of a machine.
   *
   * @param progress is told what is done
   */
  public Upgrade(ClusterSpec spec, PkiDirectory pki, Consumer<String> progress) {
    this.spec = spec;
    this.layout = spec.layout();
    this.pki = pki;
    this.progress = progress;
  }

  /** The URLs of the API servers on other machines, as this one knows them. */
  public static List<String> others(ClusterSpec spec) throws IOException {
    return spec.hasControlPlane() && spec.site().isMachine()
        ? ApiServers.read(spec).stream()
            .filter(server -> !server.equals(spec.site().server()))
            .map(server -> "https://" + server)
            .toList()
        : List.of();
  }

  /**
   * Does it.
   *
   * @throws IOException names what does not come up, with the last line of its log; what comes
   *     after it runs on as it was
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
        progress.accept("clients go on with the other API servers");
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

  /** The only member of a store restarts with the API server, which can do nothing without it. */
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
      progress.accept("clients of the API wait");
      Thread.sleep(SETTLING);
      parts.reversed().forEach(part -> end(List.of(part.process())));
      hold.holdUntilListening(LIMIT);
      awaitHealth(parts, before);
    }
  }

  /** A store of several goes on without the member that restarts, if all others are there. */
  private void awaitSpareMember() throws IOException, InterruptedException {
    List<String> urls = Addresses.storeEndpoints(spec.members());
    SpareMember.await(() -> StoreMembers.outlook(urls, pki), STORE_PATIENCE);
  }

  private void replaceSupervisor(ProcessIdentity old) throws IOException {
    // The new one is prepared while the old one still looks after everything.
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
          "the supervisor does not start with "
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

  /** The most often that one of them was started again. */
  private int restarts(List<Part> parts) throws IOException {
    return reports(parts).stream().mapToInt(ComponentReport::restarts).max().orElse(0);
  }

  /** One that is not healthy in a new process; empty if all are. */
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
        + " does not come up with "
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
    return "mend that and run this again, or install the release before and run it with that";
  }
}
