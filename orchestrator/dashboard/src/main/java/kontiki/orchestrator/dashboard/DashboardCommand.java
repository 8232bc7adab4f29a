package kontiki.orchestrator.dashboard;

import java.io.IOException;
import java.net.URI;
import java.time.InstantSource;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.server.Sessions;
import kontiki.pki.ca.TerminalWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code kontiki dashboard}: serves the dashboard until the process is stopped. */
@Command(
    name = "dashboard",
    description = {
      "Open a web page that shows what is wrong in a cluster, and what changed.",
      "It listens on 127.0.0.1, uses your kubeconfig, and installs nothing in the cluster."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki dashboard",
      "  kontiki dashboard --context production --read-only",
      "  kontiki dashboard --port 8001 --no-browser    for ssh -L 8001:127.0.0.1:8001"
    })
public final class DashboardCommand extends AbstractCtlCommand {
  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The port on 127.0.0.1 (default: any free port).")
  private int port;

  @Option(names = "--read-only", description = "Refuse all changes, and terminals.")
  private boolean readOnly;

  @Option(names = "--no-browser", description = "Only print the link.")
  private boolean noBrowser;

  private String namespace = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (port < 0 || port > 65535) {
      throw new ParameterException(spec.commandLine(), "--port must be from 0 to 65535: " + port);
    }
    KubeConfig config = cluster.load();
    namespace = cluster.namespace(config);
    try (ClusterAccess access =
        new ClusterAccess(config, namespace, readOnly, InstantSource.system())) {
      String version = access.version();
      try (Dashboard dashboard = listen(access)) {
        out()
            .println(
                TerminalWriter.escape(
                    "Dashboard for %s (%s)%s:"
                        .formatted(
                            config.currentContext(), version, readOnly ? ", read-only" : "")));
        printLink(dashboard);
        out()
            .println(
                "A link works once, within %d minutes. Press Enter for another, or Ctrl-C to stop."
                    .formatted(Sessions.CODE_LIFETIME.toMinutes()));
        out().flush();
        openBrowser(dashboard);
        while (true) {
          EnterKey.await();
          printLink(dashboard);
        }
      }
    }
  }

  private Dashboard listen(ClusterAccess access) throws IOException {
    try {
      return new Dashboard(access, port);
    } catch (IOException e) {
      throw new IOException(e.getMessage() + ": choose another --port, or leave it out", e);
    }
  }

  /** Without -n, the page chooses where to start. */
  private URI newLink(Dashboard dashboard) {
    return cluster.hasExplicitNamespace()
        ? URI.create(dashboard.newLink() + "&namespace=" + CtlApiConnection.urlEncode(namespace))
        : dashboard.newLink();
  }

  private void printLink(Dashboard dashboard) {
    out().println("\n  " + newLink(dashboard) + "\n");
    out().flush();
  }

  private void openBrowser(Dashboard dashboard) {
    if (noBrowser || !BrowserLauncher.hasDesktop()) {
      return;
    }
    try {
      BrowserLauncher.open(newLink(dashboard), this::reportNoBrowser);
    } catch (IOException e) {
      reportNoBrowser(String.valueOf(e.getMessage()));
    }
  }

  private void reportNoBrowser(String cause) {
    err().println("Cannot start a browser, so open the link yourself: " + cause);
    err().flush();
  }
}
