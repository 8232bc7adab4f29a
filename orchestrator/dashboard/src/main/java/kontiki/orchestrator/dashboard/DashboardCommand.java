package kontiki.orchestrator.dashboard;

import java.io.IOException;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import kontiki.base.cli.ClusterNames;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.ContextsOption;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.server.Sessions;
import kontiki.pki.ca.TerminalWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code kontiki dashboard}: serves the dashboard until the process is stopped. */
@Command(
    name = "dashboard",
    description = {
      "Open a web page that shows what is wrong in a cluster, and what changed.",
      "It listens on 127.0.0.1, uses your kubeconfig, and installs nothing in the cluster.",
      "The page can switch between all contexts, unless --context or --contexts limits them."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki dashboard",
      "  kontiki dashboard --context production --read-only",
      "  kontiki dashboard --contexts staging,production",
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

  @Mixin private ContextsOption contexts = new ContextsOption();

  private String namespace = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (port < 0 || port > 65535) {
      throw new ParameterException(spec.commandLine(), "--port must be from 0 to 65535: " + port);
    }
    KubeConfig config = cluster.load();
    namespace = cluster.hasExplicitNamespace() ? cluster.namespace(config) : "";
    List<String> offered = offeredContexts(config);
    String title = title(config, offered);
    try (Dashboard dashboard = listen(config, offered)) {
      out()
          .println(
              TerminalWriter.escape("Dashboard for " + title + (readOnly ? ", read-only:" : ":")));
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

  /** Returns the contexts that the page may select, starting with the one that it shows first. */
  private List<String> offeredContexts(KubeConfig config) {
    List<String> selected = contexts.select(config);
    if (contexts.isGiven()) {
      return selected;
    }
    String current = config.currentContext();
    return spec.commandLine().getParseResult().hasMatchedOption("--context")
            || spec.commandLine().getParseResult().hasMatchedOption(ClusterNames.FLAG)
            || !selected.contains(current)
        ? List.of(current)
        : Stream.concat(Stream.of(current), selected.stream()).distinct().toList();
  }

  /** Fails if the only cluster is unreachable. One of several must not delay the others. */
  private String title(KubeConfig config, List<String> offered) {
    if (offered.size() > 1) {
      return String.join(", ", offered);
    }
    try (ClusterAccess access = connect(config, offered.getFirst())) {
      return offered.getFirst() + " (" + access.version() + ")";
    }
  }

  private ClusterAccess connect(KubeConfig config, String context) {
    KubeConfig selected =
        context.equals(config.currentContext()) ? config : config.withCurrentContext(context);
    return new ClusterAccess(
        selected, cluster.namespace(selected), readOnly, InstantSource.system());
  }

  private Dashboard listen(KubeConfig config, List<String> offered) throws IOException {
    try {
      return new Dashboard(
          offered, context -> connect(config, context), readOnly, InstantSource.system(), port);
    } catch (IOException e) {
      throw new IOException(e.getMessage() + ": choose another --port, or leave it out", e);
    }
  }

  /** Without -n, the page chooses where to start. */
  private URI newLink(Dashboard dashboard) {
    return cluster.hasExplicitNamespace()
        ? URI.create(dashboard.newLink() + "&namespace=" + ApiRequest.escape(namespace))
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
