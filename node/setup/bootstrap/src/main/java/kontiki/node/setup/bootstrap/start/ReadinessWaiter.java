package kontiki.node.setup.bootstrap.start;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import kontiki.base.cli.Step;
import kontiki.base.time.Poller;
import kontiki.node.proxy.network.PodNetworkModeWatcher;
import kontiki.node.setup.host.containerd.ContainerdSetup;
import kontiki.node.setup.host.images.BuiltInImageImporter;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.ComponentLogFile;
import kontiki.node.setup.supervisor.ComponentPhase;
import kontiki.node.setup.supervisor.ComponentReport;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.node.setup.supervisor.SupervisorStateFile;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiDirectory;

/**
 * Waits for a cluster to start. Reports each component that becomes healthy and each node that
 * becomes Ready, waits for the built-in images, and fails with the reason if a component does not
 * start. Warns as soon as the API server's refusal keeps a node from becoming Ready. Not
 * thread-safe.
 */
final class ReadinessWaiter {

  /** How long to wait for the next component to become healthy, or the next node Ready. */
  private static final Duration TIMEOUT = Duration.ofSeconds(150);

  /** Shorter than the start timeout of the systemd unit. */
  private static final Duration TOTAL_TIMEOUT = Duration.ofMinutes(8);

  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final int MAX_RESTARTS = 4;

  /** How long the start may make no progress before, and between, the searches for a refusal. */
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);

  private static final Duration SUPERVISOR_CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final int SUPERVISOR_MISSED_LIMIT = 3;

  private final ClusterSpec spec;
  private final ClusterDataDirLayout layout;
  private final PkiDirectory pki;
  private final StepPrinter printer;
  private final Instant readySince;
  private final Set<String> healthyComponents = new HashSet<>();
  private final Set<String> readyNodes = new HashSet<>();
  private final Map<String, Integer> restartsBefore = new HashMap<>();
  private long nextSupervisorCheck = System.nanoTime() + SUPERVISOR_CHECK_INTERVAL.toNanos();

  private long lastProgress = System.nanoTime();
  private Optional<ProcessIdentity> supervisor = Optional.empty();
  private int supervisorMissed;
  private boolean apiServerResponded;
  private long lastProbe = System.nanoTime();
  private Optional<String> refusal = Optional.empty();

  /** A Ready condition counts only if its kubelet reported it at {@code readySince} or later. */
  ReadinessWaiter(ClusterSpec spec, PkiDirectory pki, StepPrinter printer, Instant readySince) {
    this.readySince = readySince;
    this.spec = spec;
    this.layout = spec.layout();
    this.pki = pki;
    this.printer = printer;
  }

  /**
   * Returns when every component is healthy and every node is ready.
   *
   * @param onFirstResponse runs once, when the API server has responded
   */
  void await(Step.Action onFirstResponse) throws IOException, InterruptedException {
    Poller poller = new Poller(TOTAL_TIMEOUT, INTERVAL);
    CompletableFuture<Void> imports = new CompletableFuture<>();
    boolean importing = false;
    try (ApiClient api = ApiClient.connect(kubeconfig())) {
      while (true) {
        List<ComponentReport> reports = reports();
        reportHealthy(reports);
        checkFailures(reports);
        boolean isApiServerUp = !spec.hasControlPlane() || healthyComponents.contains("apiserver");
        // Polling for the images any earlier would take CPU time from the control plane's startup.
        if (spec.runsNodes() && !importing && isApiServerUp && areRuntimesHealthy()) {
          importing = true;
          awaitImport(imports);
        }
        if (isApiServerUp) {
          checkNodes(api, onFirstResponse);
        }
        if (isComplete(reports) && (imports.isDone() || !spec.runsNodes())) {
          imports.getNow(null);
          return;
        }
        if (System.nanoTime() - lastProgress > TIMEOUT.toNanos() || !poller.pause()) {
          throw isWaitingForOtherHosts()
              ? new ControlPlaneWaitException(
                  "no API server has responded within %d s; the components keep trying, and '%s doctor' looks for the cause"
                      .formatted(TIMEOUT.toSeconds(), ProgramName.NAME))
              : timeout(reports);
        }
      }
    } catch (CompletionException failed) {
      Throwable cause = Objects.requireNonNull(failed.getCause());
      throw new IOException("cannot import images: " + cause.getMessage(), cause);
    }
  }

  private void checkNodes(ApiClient api, Step.Action onFirstResponse)
      throws IOException, InterruptedException {
    boolean hadResponded = apiServerResponded;
    reportReadyNodes(api);
    if (apiServerResponded && !hadResponded) {
      onFirstResponse.run();
    }
    long interval = PROBE_INTERVAL.toNanos();
    if (System.nanoTime() - lastProgress < interval || System.nanoTime() - lastProbe < interval) {
      return;
    }
    boolean wasRefused = refusal.isPresent();
    refusal = firstUnreadyNode().flatMap(new NodeUpdateProbe(spec, api)::refusal);
    lastProbe = System.nanoTime();
    // The wait goes on: a webhook's own pod may be starting, or the operator may remove it.
    refusal.filter(_ -> !wasRefused).ifPresent(text -> printer.step("warning: " + text));
  }

  private Optional<String> firstUnreadyNode() {
    return spec.localNodes().stream()
        .map(LocalNode::name)
        .filter(node -> !readyNodes.contains(node))
        .findFirst();
  }

  private IOException timeout(List<ComponentReport> reports) {
    return refusal.isPresent()
        ? new StartRefusedException(
            refusal.get() + "; the components keep running, and the node then becomes Ready")
        : new IOException(timeoutMessage(reports));
  }

  private boolean isWaitingForOtherHosts() throws IOException {
    return !apiServerResponded
        && spec.network().isHostNode()
        && (!spec.hasControlPlane() || SavedApiServerAddresses.read(spec).size() > 1);
  }

  /**
   * A control plane asks its own API server, because a virtual IP may depend on this node's pods.
   */
  private KubeConfig kubeconfig() throws IOException {
    return spec.hasControlPlane()
        ? new KubeconfigGenerator(pki, spec.network()).reloadingAdmin()
        : KubeconfigGenerator.hostKubeconfig(spec);
  }

  /** Returns the running supervisor's reports, ignoring a state file left by an earlier one. */
  private List<ComponentReport> reports() throws IOException {
    if (supervisor.filter(ProcessIdentity::isAlive).isEmpty()) {
      supervisor = SupervisorStateFile.runningSupervisor(layout.state());
    }
    List<ComponentReport> reports =
        supervisor.isPresent() ? SupervisorStateFile.read(layout.state()) : List.of();
    reports.forEach(report -> restartsBefore.putIfAbsent(report.name(), report.restarts()));
    return reports;
  }

  private void reportHealthy(List<ComponentReport> reports) {
    for (ComponentReport report : reports) {
      if (report.phase() == ComponentPhase.RUNNING && healthyComponents.add(report.name())) {
        reportProgress(report.name() + " is healthy");
      }
    }
  }

  private void reportProgress(String step) {
    lastProgress = System.nanoTime();
    printer.step(step);
  }

  private void checkFailures(List<ComponentReport> reports) throws IOException {
    checkSupervisor();
    for (ComponentReport report : reports) {
      int restarts = report.restarts() - restartsBefore.getOrDefault(report.name(), 0);
      if (restarts >= MAX_RESTARTS && !healthyComponents.contains(report.name())) {
        throw new IOException(failureMessage(report, "failed to start"));
      }
    }
  }

  /** Rate-limited, because scanning all processes is too expensive for every poll. */
  private void checkSupervisor() throws IOException {
    if (System.nanoTime() < nextSupervisorCheck) {
      return;
    }
    nextSupervisorCheck = System.nanoTime() + SUPERVISOR_CHECK_INTERVAL.toNanos();
    boolean isRunning = supervisor.isPresent() || ClusterLocator.supervisor(spec).isPresent();
    supervisorMissed = isRunning ? 0 : supervisorMissed + 1;
    if (supervisorMissed >= SUPERVISOR_MISSED_LIMIT) {
      throw new IOException(
          "the supervisor has exited; "
              + ComponentLogFile.lastRelevantLine(layout.log(ProcessTopology.SUPERVISOR)));
    }
  }

  private String failureMessage(ComponentReport report, String outcome) {
    Path log = layout.log(report.processName());
    String line = ComponentLogFile.lastRelevantLine(log);
    return "%s %s (%s)%s; its log is %s; the supervisor keeps trying, and '%s' shows its progress"
        .formatted(
            report.name(),
            outcome,
            report.problemOrPhase(),
            line.isEmpty() ? "" : "; " + line,
            log,
            spec.slot().command("status"));
  }

  private String timeoutMessage(List<ComponentReport> reports) {
    for (ComponentReport report : reports) {
      if (report.phase() != ComponentPhase.RUNNING) {
        return failureMessage(report, "did not become healthy in time");
      }
    }
    Optional<String> missing = firstUnreadyNode();
    return missing.isEmpty()
        ? "the supervisor has not reported any status; its log is "
            + layout.log(ProcessTopology.SUPERVISOR)
        : "node "
            + missing.get()
            + " did not become Ready; its logs are "
            + reports.stream()
                .filter(report -> report.name().startsWith(missing.get() + "/"))
                .map(report -> layout.log(report.processName()).toString())
                .distinct()
                .collect(Collectors.joining(", "));
  }

  private boolean areRuntimesHealthy() {
    return spec.localNodes().stream()
        .map(localNode -> ContainerdSetup.componentName(localNode.name()))
        .allMatch(healthyComponents::contains);
  }

  /** Waits in the background for the supervisor to import the built-in images. */
  private void awaitImport(CompletableFuture<Void> imports) {
    Thread.ofVirtual()
        .start(() -> {
          try {
            if (!Poller.until(TIMEOUT, () -> BuiltInImageImporter.arePresent(spec))) {
              throw new IOException("see " + layout.log(ProcessTopology.SUPERVISOR));
            }
            printer.step("images are imported: kontiki/pause, kontiki/kubia");
            ContainerdSetup.warnings(spec).forEach(warning -> printer.step("warning: " + warning));
            imports.complete(null);
          } catch (IOException | RuntimeException failed) {
            imports.completeExceptionally(failed);
          }
        });
  }

  private void reportReadyNodes(ApiClient api) {

    try {
      for (LocalNode localNode : spec.localNodes()) {
        String name = localNode.name();
        if (readyNodes.contains(name)) {
          continue;
        }
        byte[] list = api.get("/api/v1/nodes?fieldSelector=metadata.name%3D" + name);
        if (isReady(list, readySince)) {
          readyNodes.add(name);
          reportProgress("node " + name + " is Ready");
        } else if (spec.network().isHostNode()
            && lacksCniPlugin(list, readySince)
            && PodNetworkModeWatcher.isNone(api)) {
          readyNodes.add(name);
          reportProgress("node " + name + " becomes Ready once its CNI plugin runs");
        }
      }
      apiServerResponded = true;
    } catch (ApiException notYet) {
      apiServerResponded |= !notYet.isRetriable();
      // The next poll retries; a persistent failure runs into the timeout.
    }
  }

  /**
   * Reads a list with at most one Node as JSON. The model classes, which a 404 would load too,
   * would slow the startup.
   */
  static boolean isReady(byte[] list, Instant since) {
    return hasReadyCondition(list, since, one -> one.string("status", "").equals("True"));
  }

  /** The condition has the container runtime's reason only in its message. */
  private static boolean lacksCniPlugin(byte[] list, Instant since) {
    return hasReadyCondition(
        list, since, one -> one.string("message", "").contains("NetworkPluginNotReady"));
  }

  private static boolean hasReadyCondition(
      byte[] list, Instant since, Predicate<JsonObject> wanted) {
    List<JsonObject> nodes = Json.parseObject(list).objects("items");
    JsonObject status = nodes.isEmpty() ? null : nodes.getFirst().object("status");
    return status != null
        && status.objects("conditions").stream()
            .filter(one -> one.string("type", "").equals("Ready"))
            .filter(wanted)
            .map(one -> Instant.parse(one.string("lastHeartbeatTime", "1970-01-01T00:00:00Z")))
            .anyMatch(heartbeat -> heartbeat.getEpochSecond() >= since.getEpochSecond());
  }

  private boolean isComplete(List<ComponentReport> reports) {
    return !reports.isEmpty()
        && reports.stream().allMatch(report -> healthyComponents.contains(report.name()))
        && readyNodes.size() == spec.nodes();
  }
}
