package kontiki.node.setup.maintenance.upgrade;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kontiki.base.Release;
import kontiki.base.cli.Step;
import kontiki.node.setup.maintenance.carotation.CaSyncLoop;
import kontiki.node.setup.maintenance.upgrade.UpgradeReport.State;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.NodeJoinResourceWriter;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;

/**
 * Upgrades the hosts of a cluster to this release, one at a time and control planes first. It asks
 * every host for its state before it changes anything, so a second run resumes the first. If two
 * run at once, the later one takes over. Not thread-safe.
 */
public final class ClusterUpgrade implements AutoCloseable {
  /** A supervisor looks for requests every five seconds. */
  private static final Duration ACCEPT_TIMEOUT = Duration.ofSeconds(30);

  /** A host limits each of its steps, so this expires only if the host is lost. */
  private static final Duration HOST_TIMEOUT = Duration.ofMinutes(20);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final String CONTROL_PLANE_LABEL = "node-role.kubernetes.io/control-plane";

  private final ClusterSpec spec;
  private final ApiClient api;
  private final Consumer<String> progress;
  private final String release = Release.current().toString();
  private final List<String> skipped = new ArrayList<>();
  private final List<String> pending = new ArrayList<>();
  private UpgradeRequest request = UpgradeRequest.create(release, "");

  /** The client needs an administrator's permissions. */
  public ClusterUpgrade(ClusterSpec spec, ApiClient api, Consumer<String> progress) {
    this.spec = spec;
    this.api = api;
    this.progress = progress;
  }

  /**
   * Returns the steps. The first fails if a control plane cannot take part, and the second at the
   * first host that fails.
   */
  public List<Step> steps() {
    List<Node> hosts = hosts();
    String names = hosts.stream().map(ClusterUpgrade::name).collect(Collectors.joining(", "));
    return List.of(
        new Step(
            "check-hosts",
            "Ask these hosts which release they have and run: %s.".formatted(names),
            () -> check(hosts)),
        new Step(
            "upgrade-hosts",
            "Run 'upgrade apply' on each that needs it, one at a time and control planes first.",
            this::upgradeAll));
  }

  /** Returns a message for each worker that could not take part. */
  public List<String> skipped() {
    return List.copyOf(skipped);
  }

  private void check(List<Node> hosts) throws IOException, InterruptedException {
    progress.accept("checking that " + release + " is installed on each host");
    new NodeJoinResourceWriter(api).publishToNodes(UpgradeRequest.CONFIG_MAP, request.data());
    Map<String, UpgradeReport> states =
        awaitResults(hosts.stream().map(ClusterUpgrade::name).toList());
    // The host at which an earlier run stopped comes first, so that its failure does not spread.
    hosts.sort(
        Comparator.comparing((Node node) -> !isControlPlane(node))
            .thenComparing(
                node -> Objects.requireNonNull(states.get(name(node))).state() != State.UNFINISHED)
            .thenComparing(node -> !name(node).equals(spec.network().node()))
            .thenComparing(ClusterUpgrade::name));
    boolean isBlocked = false;
    for (Node host : hosts) {
      UpgradeReport report = Objects.requireNonNull(states.get(name(host)));
      if (report.state() == State.FAILED) {
        skipped.add(name(host) + " cannot be upgraded: " + report.message());
        progress.accept(skipped.getLast());
        isBlocked |= isControlPlane(host);
      } else if (report.state() == State.DONE) {
        progress.accept(name(host) + " already runs " + release);
      } else {
        pending.add(name(host));
      }
    }
    if (isBlocked) {
      throw new IOException(
          "nothing was changed, because every control plane must take part: fix the hosts named"
              + " above, then run this command again");
    }
  }

  private void upgradeAll() throws IOException, InterruptedException {
    for (int i = 0; i < pending.size(); i++) {
      progress.accept("upgrading %s (%d of %d)".formatted(pending.get(i), i + 1, pending.size()));
      upgrade(pending.get(i), pending.subList(i + 1, pending.size()));
    }
  }

  /** Returns the nodes that have a supervisor. */
  private List<Node> hosts() {
    List<Node> hosts = new ArrayList<>();
    for (Node node : api.resource(Node.class).listAll(ListOptions.ALL).items()) {
      if (isControlPlane(node) || CaSyncLoop.hasSupervisor(node)) {
        hosts.add(node);
      } else {
        progress.accept("ignoring " + name(node) + ": no Kontiki supervisor has reported there");
      }
    }
    return hosts;
  }

  private void upgrade(String node, List<String> remaining)
      throws IOException, InterruptedException {
    publish(UpgradeRequest.create(release, node));
    String problem;
    try {
      UpgradeReport result = Objects.requireNonNull(awaitResults(List.of(node)).get(node));
      if (result.state() == State.DONE) {
        progress.accept(node + " runs " + release);
        return;
      }
      problem =
          result.state() == State.FAILED
              ? result.message()
              : "a component restarted meanwhile: run this command again";
    } catch (ApiException failed) {
      problem =
          "%s; see %s.log in that host's log directory"
              .formatted(failed.getMessage(), UpgradeRequestWatcher.PROCESS);
    }
    throw new IOException(
        "the upgrade stopped at %s: %s%s"
            .formatted(
                node,
                problem,
                remaining.isEmpty() ? "" : ". Not upgraded: " + String.join(", ", remaining)));
  }

  /** Replaces the previous request, unless another command has done so. */
  private void publish(UpgradeRequest next) throws IOException, InterruptedException {
    var _ =
        UpgradeRequest.retry(() ->
            ownConfigMap()
                .map(map -> {
                  map.setData(next.data());
                  return UpgradeRequest.configMaps(api).update(map);
                }));
    request = next;
    checkNotReplaced();
  }

  private Optional<ConfigMap> ownConfigMap() {
    return UpgradeRequest.configMaps(api)
        .find(UpgradeRequest.CONFIG_MAP)
        .filter(map -> UpgradeRequest.of(map).equals(request));
  }

  private void checkNotReplaced() throws IOException, InterruptedException {
    if (UpgradeRequest.retry(this::ownConfigMap).isEmpty()) {
      throw new IOException("another 'upgrade cluster' has taken over: follow its output");
    }
  }

  /** Waits for each host's result. A host that does not respond in time counts as failed. */
  private Map<String, UpgradeReport> awaitResults(List<String> names)
      throws IOException, InterruptedException {
    ListOptions selection =
        names.size() == 1
            ? ListOptions.fields("metadata.name=" + names.getFirst())
            : ListOptions.ALL;
    Map<String, UpgradeReport> reports = new HashMap<>();
    long start = System.nanoTime();
    while (true) {
      Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
      checkNotReplaced();
      for (Node node :
          UpgradeRequest.retry(() -> api.resource(Node.class).listAll(selection)).items()) {
        if (names.contains(name(node))) {
          UpgradeReport.of(node, request).ifPresent(report -> record(name(node), report, reports));
        }
      }
      Map<String, UpgradeReport> results = new HashMap<>();
      for (String name : names) {
        result(Optional.ofNullable(reports.get(name)), elapsed)
            .ifPresent(result -> results.put(name, result));
      }
      if (results.size() == names.size()) {
        return results;
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private void record(String node, UpgradeReport report, Map<String, UpgradeReport> reports) {
    boolean isNew = !report.equals(reports.put(node, report));
    if (isNew && report.state() == State.WORKING && !report.message().isEmpty()) {
      progress.accept(node + ": " + report.message());
    }
  }

  /** Returns a host's result, or empty if it still has time. */
  private Optional<UpgradeReport> result(Optional<UpgradeReport> report, Duration elapsed) {
    if (report.isEmpty() && elapsed.compareTo(ACCEPT_TIMEOUT) > 0) {
      return failure(
          "its supervisor did not respond. Either the host is down, or its supervisor is too old"
              + " for 'upgrade cluster': run 'upgrade apply' there");
    }
    Optional<UpgradeReport> finished = report.filter(one -> one.state() != State.WORKING);
    if (finished.isEmpty() && elapsed.compareTo(HOST_TIMEOUT) > 0) {
      return failure(
          "it did not finish within %d minutes: see %s.log in its log directory"
              .formatted(HOST_TIMEOUT.toMinutes(), UpgradeRequestWatcher.PROCESS));
    }
    return finished;
  }

  private Optional<UpgradeReport> failure(String message) {
    return Optional.of(new UpgradeReport(request.id(), State.FAILED, message));
  }

  private static String name(Node node) {
    return node.getMetadata().getName();
  }

  /** A kubelet cannot set this label. */
  private static boolean isControlPlane(Node node) {
    return node.getMetadata().getLabels().containsKey(CONTROL_PLANE_LABEL);
  }

  /** Withdraws the request, so that a host that has not accepted it does not act on it later. */
  @Override
  public void close() {
    Optional<ConfigMap> own = ownConfigMap();
    if (own.isPresent()) {
      String version = own.get().getMetadata().getResourceVersion();
      UpgradeRequest.configMaps(api)
          .delete(UpgradeRequest.CONFIG_MAP, new DeleteOptions(null, null, version, null));
    }
  }
}
