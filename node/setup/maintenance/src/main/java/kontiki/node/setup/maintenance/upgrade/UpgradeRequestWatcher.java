package kontiki.node.setup.maintenance.upgrade;

import io.fabric8.kubernetes.api.model.Node;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.maintenance.upgrade.UpgradeReport.State;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.NodeJoinResourceWriter;
import kontiki.node.setup.supervisor.ComponentLauncher;
import kontiki.node.setup.supervisor.ComponentLogFile;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs in the supervisor, and starts the installed release's {@link UpgradeResponder} for each
 * request. That is a separate process, because it replaces the supervisor. Its command line has
 * nothing from the request. All work runs on the thread that calls {@link #run}.
 */
public final class UpgradeRequestWatcher {
  /** The name of the responder's process and log. */
  static final String PROCESS = "upgrade";

  private static final Logger LOG = LoggerFactory.getLogger(UpgradeRequestWatcher.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  private final ClusterSpec spec;
  private final String node;
  private final Path log;
  private boolean mustAllowNodes;
  private String startedId = "";
  private String finishedId = "";

  public UpgradeRequestWatcher(ClusterSpec spec) {
    this.spec = spec;
    this.node = spec.network().node();
    this.log = spec.layout().log(PROCESS);
    this.mustAllowNodes = spec.hasControlPlane();
  }

  /** Runs until its thread is interrupted. */
  public void run() {
    String lastError = "";
    try (ApiClient api = ApiClient.connect(KubeconfigGenerator.hostKubeconfig(spec), "kontiki")) {
      while (true) {
        Thread.sleep(POLL_INTERVAL);
        try {
          poll(api);
          lastError = "";
        } catch (ApiException failed) {
          String error = String.valueOf(failed.getMessage());
          if (!failed.isRetriable() && !error.equals(lastError)) {
            LOG.warn("cannot check for upgrade requests: reason={}", error);
          }
          lastError = error;
        }
      }
    } catch (IOException | IllegalArgumentException invalid) {
      LOG.error("cannot watch for upgrade requests: reason={}", invalid.getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void poll(ApiClient api) {
    if (mustAllowNodes) {
      new NodeJoinResourceWriter(api).allowNodesToReadConfigMap(UpgradeRequest.CONFIG_MAP);
      mustAllowNodes = false;
    }
    UpgradeRequest.find(api, node)
        .filter(request -> !request.id().equals(finishedId))
        .ifPresent(request -> handle(api, request));
  }

  private void handle(ApiClient api, UpgradeRequest request) {
    // Checked before the report is read, because a responder reports before it exits.
    boolean isBusy = new ClusterProcessFinder(spec.id()).component(PROCESS).isPresent();
    Optional<UpgradeReport> report = UpgradeReport.of(api.resource(Node.class).get(node), request);
    if (report.isEmpty()) {
      String message = isBusy ? "waiting for an earlier request to finish" : "";
      new UpgradeReport(request.id(), State.WORKING, message).write(api, node);
    } else if (report.get().state() != State.WORKING) {
      finishedId = request.id();
      return;
    }
    if (isBusy) {
      return;
    }
    if (request.id().equals(startedId)) {
      fail(api, request, "exited without a result; " + ComponentLogFile.lastRelevantLine(log));
      return;
    }
    try {
      startResponder();
      startedId = request.id();
      LOG.info("accepted an upgrade request: id={}", request.id());
    } catch (IOException failed) {
      fail(api, request, "did not start: " + failed.getMessage());
    }
  }

  private void fail(ApiClient api, UpgradeRequest request, String problem) {
    String message = "the installed release " + problem + "; run 'upgrade apply' on that host";
    new UpgradeReport(request.id(), State.FAILED, message).write(api, node);
  }

  private void startResponder() throws IOException {
    List<String> command = new ArrayList<>(List.of("setsid"));
    command.addAll(
        ComponentLauncher.command(
            "", List.of("upgrade", "respond", "--data-dir", spec.dataDirectory().toString())));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put(ClusterSpec.COMPONENT_VARIABLE, PROCESS);
    builder.environment().remove(ComponentLauncher.JVM_OPTIONS_VARIABLE);
    builder.environment().remove(ComponentLauncher.JVM_COMMAND_VARIABLE);
    builder
        .redirectInput(new File("/dev/null"))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }
}
