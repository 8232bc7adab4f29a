package kontiki.orchestrator.cli.stream;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl port-forward}: forwards local ports until interrupted or the pod is gone. */
@Command(
    name = "port-forward",
    description = "Forward local TCP ports to a pod.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl port-forward service/web 8080:80",
      "  kontiki ctl port-forward db-0 5432 9187",
      "  kontiki ctl port-forward deployment/web :80"
    })
public final class PortForwardCommand extends AbstractCtlCommand {
  private static final Logger LOG = LoggerFactory.getLogger(PortForwardCommand.class);
  private static final String LOCALHOST = "localhost";

  /** The pod is polled because a watch would need more permissions than kubectl does. */
  private static final Duration POD_POLL = Duration.ofSeconds(2);

  @Parameters(
      index = "0",
      paramLabel = "POD | TYPE/NAME",
      description = "A pod, a workload or a Service.")
  private String targetName = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "[LOCAL:]PORT",
      description = "A port number or name; :PORT uses any free local port.")
  private List<String> ports = List.of();

  @Option(
      names = "--address",
      split = ",",
      defaultValue = LOCALHOST,
      paramLabel = "IP",
      description = "The addresses to listen on (default: localhost).")
  private List<String> addresses = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (CtlApiConnection session = cluster.open()) {
      CtlFetchedObject target = PodFinder.object(session, targetName);
      CtlFetchedObject pod = PodFinder.pod(session, target);
      List<PortForwardMapping> mappings =
          ports.stream().map(port -> PortForwardMapping.parse(port, target, pod)).toList();
      if (!PodFinder.phase(pod).equals("Running")) {
        throw new IllegalStateException(
            "unable to forward port because pod is not running. Current status="
                + PodFinder.phase(pod));
      }
      try (PortForwardLocalListener forwarder =
          new PortForwardLocalListener(session, pod, out(), err())) {
        forwarder.check();
        for (PortForwardMapping mapping : mappings) {
          listen(forwarder, mapping);
        }
        while (isRunning(session, pod)) {
          Thread.sleep(POD_POLL);
        }
      }
      throw new IOException("lost connection to pod " + pod.name() + ": it has stopped");
    }
  }

  private void listen(PortForwardLocalListener forwarder, PortForwardMapping mapping)
      throws IOException {
    int port = mapping.local();
    for (String address : addresses) {
      try {
        InetAddress ip = InetAddress.ofLiteral(address.equals(LOCALHOST) ? "127.0.0.1" : address);
        port = forwarder.listen(ip, port, mapping.pod());
      } catch (IllegalArgumentException malformed) {
        throw new IllegalArgumentException(
            "--address must be an IP address or localhost: " + address, malformed);
      } catch (IOException failed) {
        throw new IOException(
            "cannot listen on %s port %s: %s; choose another local port, or :PORT for any free one"
                .formatted(address, port, failed.getMessage()),
            failed);
      }
      if (address.equals(LOCALHOST)) {
        try {
          forwarder.listen(InetAddress.ofLiteral("::1"), port, mapping.pod());
        } catch (IOException unavailable) {
          LOG.debug("listening on IPv4 only cause={}", unavailable.getMessage());
        }
      }
    }
  }

  /** Also true while the API server is unreachable: forwarding resumes when it is back. */
  private static boolean isRunning(CtlApiConnection session, CtlFetchedObject pod) {
    try {
      CtlFetchedObject now = CtlFetchedObject.get(session, ResourceDiscovery.PODS, pod.name());
      return !PodFinder.isCompleted(now) && now.hasSameUid(pod);
    } catch (ApiException e) {
      if (e.isNotFound() || e.isRetriable()) {
        return !e.isNotFound();
      }
      throw e;
    }
  }
}
