package kontiki.orchestrator.compose;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.ServicePod;
import kontiki.orchestrator.compose.run.ServiceTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose port}: prints where a port is published. */
@Command(
    name = "port",
    description = "Print the address and port at which a container's port is published.",
    footer = {"", "Example:", "  kontiki compose port web 8080"})
final class ComposePortCommand extends AbstractComposeCommand {
  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();

  @Option(
      names = "--protocol",
      paramLabel = "PROTOCOL",
      description = "tcp (default), udp or sctp.")
  private String protocol = "tcp";

  @Option(
      names = "--index",
      paramLabel = "N",
      description = "The replica, counted from 1 (default: the oldest).")
  private int index;

  @Parameters(index = "0", paramLabel = "SERVICE", description = "The service.")
  private String service = "";

  @Parameters(index = "1", paramLabel = "PORT", description = "The container's port.")
  private int port;

  @Override
  public Integer call() throws IOException {
    try (ProjectClient client = connect(kubeconfig, projectName())) {
      List<String> addresses =
          ServiceTable.addresses(
              client, ServicePod.running(client, service, index).getFirst().pod());
      String wanted = port + "/" + protocol.toLowerCase(Locale.ROOT);
      String found =
          addresses.stream()
              .filter(address -> address.endsWith("->" + wanted))
              .findFirst()
              .orElseThrow(() ->
                  new ComposeException(
                      "the service %s does not publish the port %s; see 'kontiki compose ps'"
                          .formatted(service, wanted)));
      out().println(found.substring(0, found.indexOf("->")));
      return 0;
    }
  }
}
