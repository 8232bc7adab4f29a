package kontiki.chaos.kubernetes;

import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Outcome;

/**
 * Queries cluster DNS from pod network namespaces, for a Service name and for an external name.
 * Used by one thread at a time.
 */
final class NameCaller {
  /** Shorter than any resolver's timeout, so every program would still be waiting. */
  private static final int ANSWER_SECONDS = 4;

  private static final String OUTSIDE = "outside.example";
  private static final String REFUSED = "server can't find";

  private final ApiSession session;
  private final PodProcesses processes;
  private final DevelopmentCluster cluster;
  private final String service;

  /**
   * @param service the cluster IP of the steady Service
   */
  NameCaller(
      ApiSession session, PodProcesses processes, DevelopmentCluster cluster, String service) {
    this.session = session;
    this.processes = processes;
    this.cluster = cluster;
    this.service = service;
  }

  /**
   * Queries once from each node.
   *
   * @param isAlone whether upstream DNS is down, in which case a timely error is also accepted for
   *     the external name
   */
  void turn(boolean isAlone) throws InterruptedException {
    for (String node : cluster.nodes()) {
      var inside = processes.of(Workloads.clientPod(node));
      if (inside.isPresent()) {
        String own = Workloads.STEADY + "." + session.namespace() + ".svc.cluster.local";
        ask(inside.get(), own, service, false);
        ask(inside.get(), OUTSIDE, OutsideNames.ADDRESS, isAlone);
      }
    }
  }

  private void ask(PodProcesses.Identity inside, String name, String address, boolean mayFail)
      throws InterruptedException {
    session.record(
        new ApiStep.Ask("names/" + name),
        () -> {
          var said =
              PodShell.run(
                  inside,
                  ANSWER_SECONDS,
                  "nslookup",
                  "-type=a",
                  name + ".",
                  DevelopmentCluster.NAME_SERVER);
          if (said.text().lines().anyMatch(("Address: " + address)::equals)) {
            return new Outcome.Read(0, new Observation.Present(address, 0));
          }
          return mayFail && !said.isTooLate() && said.text().contains(REFUSED)
              ? new Outcome.Read(0, new Observation.Present("nobody knows", 0))
              : new Outcome.Failed("exit code " + said.exitCode() + " " + said.text());
        });
  }
}
