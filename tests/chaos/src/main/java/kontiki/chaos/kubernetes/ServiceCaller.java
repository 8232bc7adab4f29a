package kontiki.chaos.kubernetes;

import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Outcome;

/**
 * Sends HTTP requests to a Service from a pod's network namespace, never from the host's. Each
 * request uses a new process and connection.
 */
final class ServiceCaller {
  private static final int REST_MILLIS = 250;
  private static final int ANSWER_SECONDS = 3;
  private static final String ANSWER = "You've hit ";

  private final ApiSession session;
  private final PodProcesses processes;
  private final String pod;
  private final String key;
  private final String address;

  /**
   * @param pod the pod whose network namespace is used
   * @param key the Service's key in the history
   */
  ServiceCaller(
      ApiSession session, PodProcesses processes, String pod, String key, String address) {
    this.session = session;
    this.processes = processes;
    this.pod = pod;
    this.key = key;
    this.address = address;
  }

  int turn() throws InterruptedException {
    var process = processes.of(pod);
    if (process.isPresent()) {
      session.record(new ApiStep.Ask(key), () -> ask(process.get()));
    }
    return REST_MILLIS;
  }

  private Outcome ask(PodProcesses.Identity inside) throws InterruptedException {
    var said = PodShell.run(inside, ANSWER_SECONDS, "wget", "-qO-", "http://" + address + "/");
    return said.exitCode() == 0 && said.text().startsWith(ANSWER)
        ? new Outcome.Read(0, new Observation.Present(said.text().substring(ANSWER.length()), 0))
        : new Outcome.Failed("exit code " + said.exitCode() + " " + said.text());
  }
}
