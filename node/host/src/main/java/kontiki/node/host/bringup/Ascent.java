package kontiki.node.host.bringup;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import kontiki.node.host.cluster.ApiServers;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.NodePlace;
import kontiki.node.host.images.BuiltInImages;
import kontiki.node.host.machine.Engine;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.supervise.ComponentReport;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.node.host.supervise.LogFile;
import kontiki.node.host.supervise.Phase;
import kontiki.node.host.supervise.StateFile;
import kontiki.node.host.supervise.Topology;
import kontiki.node.host.teardown.Patience;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiDirectory;

/**
 * Waits for a cluster to start. Reports each component that becomes healthy and each node that
 * becomes Ready, waits for the built-in images, and fails with the reason if a component does not
 * start. Not thread-safe.
 */
final class Ascent {

  private static final Duration LIMIT = Duration.ofSeconds(150);
  private static final long INTERVAL_MILLIS = 50;
  private static final int RESTARTS_LIMIT = 4;
  private static final Duration NODE_CHECK = Duration.ofMillis(200);
  private static final Duration SUPERVISOR_CHECK = Duration.ofSeconds(1);
  private static final int SUPERVISOR_MISSED_LIMIT = 3;

  private final ClusterSpec spec;
  private final Layout layout;
  private final PkiDirectory pki;
  private final Timeline timeline;
  private final Set<String> told = new HashSet<>();
  private final Set<String> readyNodes = new HashSet<>();
  private final Map<String, Integer> restartsBefore = new HashMap<>();
  private long nextSupervisorCheck = System.nanoTime();
  private long nextNodeCheck = System.nanoTime();
  private int supervisorMissed;
  private boolean apiServerResponded;

  Ascent(ClusterSpec spec, PkiDirectory pki, Timeline timeline) {
    this.spec = spec;
    this.layout = spec.layout();
    this.pki = pki;
    this.timeline = timeline;
  }

  /** Returns when every component is healthy and every node is ready. */
  void follow(Bringup.Awaited<List<Path>> images) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    CompletableFuture<Void> imports = new CompletableFuture<>();
    boolean importing = false;
    try (ApiClient api = ApiClient.connect(access())) {
      while (true) {
        List<ComponentReport> reports = reports();
        tell(reports);
        checkFailures(reports);
        if (!importing && enginesRun()) {
          importing = true;
          awaitImport(images, imports);
        }
        if (!spec.hasControlPlane() || told.contains("apiserver")) {
          tellNodes(api);
        }
        if (isComplete(reports) && imports.isDone()) {
          imports.join();
          return;
        }
        if (System.nanoTime() > deadline) {
          throw waitsForOthers()
              ? new ApiServerLateException(
                  "no API server has responded within %d s; the components keep trying, and '%s doctor' looks for the cause"
                      .formatted(LIMIT.toSeconds(), Called.NAME))
              : new IOException(unfinished(reports));
        }
        TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
      }
    } catch (CompletionException failed) {
      Throwable cause = Objects.requireNonNull(failed.getCause());
      throw new IOException("cannot import images: " + cause.getMessage(), cause);
    }
  }

  private boolean waitsForOthers() throws IOException {
    return !apiServerResponded
        && spec.site().isMachine()
        && (!spec.hasControlPlane() || ApiServers.read(spec).size() > 1);
  }

  /** Returns the kubeconfig for reading Nodes: the admin's, or the kubelet's on a worker. */
  private KubeConfig access() throws IOException {
    return spec.hasControlPlane()
        ? new Kubeconfigs(pki, spec.site()).admin()
        : KubeConfig.load(layout.kubeconfig(spec.site().node() + "-kubelet"));
  }

  /**
   * Returns the reports of the running supervisor. A state file left by an earlier one is ignored.
   */
  private List<ComponentReport> reports() throws IOException {
    boolean isFresh =
        StateFile.supervisor(layout.state()).filter(ProcessIdentity::isAlive).isPresent();
    List<ComponentReport> reports = isFresh ? StateFile.read(layout.state()) : List.of();
    reports.forEach(report -> restartsBefore.putIfAbsent(report.name(), report.restarts()));
    return reports;
  }

  private void tell(List<ComponentReport> reports) {
    for (ComponentReport report : reports) {
      if (report.phase() == Phase.RUNNING && told.add(report.name())) {
        timeline.step(report.name() + " is healthy");
      }
    }
  }

  private void checkFailures(List<ComponentReport> reports) throws IOException {
    checkSupervisor();
    for (ComponentReport report : reports) {
      int restarts = report.restarts() - restartsBefore.getOrDefault(report.name(), 0);
      if (restarts >= RESTARTS_LIMIT && !told.contains(report.name())) {
        throw new IOException(failure(report));
      }
    }
  }

  /** Rate-limited, because scanning all processes is too expensive for every poll. */
  private void checkSupervisor() throws IOException {
    if (System.nanoTime() < nextSupervisorCheck) {
      return;
    }
    nextSupervisorCheck = System.nanoTime() + SUPERVISOR_CHECK.toNanos();
    supervisorMissed = Clusters.supervisor(spec).isPresent() ? 0 : supervisorMissed + 1;
    if (supervisorMissed >= SUPERVISOR_MISSED_LIMIT) {
      throw new IOException(
          "the supervisor has exited; " + LogFile.lastWords(layout.log(Topology.SUPERVISOR)));
    }
  }

  private String failure(ComponentReport report) {
    Path log = layout.log(report.processName());
    String line = LogFile.lastWords(log);
    return report.name()
        + " failed to start ("
        + report.problem()
        + ")"
        + (line.isEmpty() ? "" : "; " + line)
        + "; its log is "
        + log
        + "; the supervisor keeps trying, and '"
        + Called.NAME
        + " status' shows its progress";
  }

  private String unfinished(List<ComponentReport> reports) {
    for (ComponentReport report : reports) {
      if (report.phase() != Phase.RUNNING) {
        return failure(report);
      }
    }
    List<String> missing =
        spec.places().stream()
            .map(NodePlace::name)
            .filter(node -> !readyNodes.contains(node))
            .toList();
    return missing.isEmpty()
        ? "the supervisor has not reported any status; its log is "
            + layout.log(Topology.SUPERVISOR)
        : "node "
            + missing.getFirst()
            + " did not become Ready; its logs are "
            + reports.stream()
                .filter(report -> report.name().startsWith(missing.getFirst() + "/"))
                .map(report -> layout.log(report.processName()).toString())
                .distinct()
                .collect(Collectors.joining(", "));
  }

  private boolean enginesRun() {
    return spec.places().stream()
        .map(place -> Topology.engineName(place.name()))
        .allMatch(told::contains);
  }

  /** Waits in the background for the supervisor to import the built-in images. */
  private void awaitImport(Bringup.Awaited<List<Path>> images, CompletableFuture<Void> imports) {
    Thread.ofVirtual()
        .start(() -> {
          try {
            List<Path> unused = images.value();
            if (!Patience.until(LIMIT, () -> BuiltInImages.arePresent(spec))) {
              throw new IOException("see " + layout.log(Topology.SUPERVISOR));
            }
            timeline.step("images are imported: kontiki/pause, kontiki/kubia");
            Engine.warnings(spec).forEach(warning -> timeline.step("warning: " + warning));
            imports.complete(null);
          } catch (IOException | InterruptedException | RuntimeException failed) {
            imports.completeExceptionally(failed);
          }
        });
  }

  private void tellNodes(ApiClient api) {
    if (readyNodes.size() == spec.nodes() || System.nanoTime() < nextNodeCheck) {
      return;
    }
    nextNodeCheck = System.nanoTime() + NODE_CHECK.toNanos();
    try {
      for (NodePlace place : spec.places()) {
        String name = place.name();
        if (!readyNodes.contains(name)
            && api.resource(Node.class).find(name).filter(Ascent::isReady).isPresent()) {
          readyNodes.add(name);
          timeline.step("node " + name + " is Ready");
        }
      }
      apiServerResponded = true;
    } catch (ApiException notYet) {
      apiServerResponded |= !notYet.isRetriable();
      // The next poll retries; a persistent failure runs into the timeout.
    }
  }

  private static boolean isReady(Node node) {
    return node.getStatus() != null
        && node.getStatus().getConditions() != null
        && node.getStatus().getConditions().stream()
            .anyMatch(one -> "Ready".equals(one.getType()) && "True".equals(one.getStatus()));
  }

  private boolean isComplete(List<ComponentReport> reports) {
    return !reports.isEmpty()
        && reports.stream().allMatch(report -> told.contains(report.name()))
        && readyNodes.size() == spec.nodes();
  }
}
