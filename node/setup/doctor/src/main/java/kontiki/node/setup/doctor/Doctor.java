package kontiki.node.setup.doctor;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Collectors;
import kontiki.node.setup.doctor.CheckResult.Status;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.KubeConfig;

/** Selects the checks that apply to this host, runs them in parallel, and prints the results. */
public final class Doctor {

  private static final Duration PULL_TIMEOUT = Duration.ofMinutes(5);

  /**
   * The user's options.
   *
   * @param kubeconfig credentials to use instead of this host's
   * @param url the target of the outbound probes
   * @param image an image to pull through the kubelet
   */
  public record Options(
      Path dataDirectory,
      Optional<KubeConfig> kubeconfig,
      Optional<URI> url,
      Optional<String> image) {}

  private final Options options;
  private final List<DoctorCheck> checks = new ArrayList<>();

  public Doctor(Options options) {
    this.options = options;
  }

  /** Runs once. Returns whether no check failed. */
  public boolean run(PrintWriter out, boolean json) throws IOException, InterruptedException {
    DoctorContext host = DoctorContext.find(options.dataDirectory());
    checks.addAll(new DoctorHostChecks(host).start());
    if (!host.isRoot() || !host.isRunning()) {
      add(DoctorCheck.done("cluster", withoutCluster(host)));
      return report(out, json);
    }
    ClusterSpec spec = host.spec();
    DoctorApiClient api = new DoctorApiClient(spec, options.kubeconfig());
    DoctorTestPods pods = new DoctorTestPods(api, spec);
    Thread cleanup = new Thread(pods::delete);
    Runtime.getRuntime().addShutdownHook(cleanup);
    try {
      startClusterChecks(spec, api, pods);
      return report(out, json);
    } finally {
      pods.delete();
      api.close();
    }
  }

  private static CheckResult withoutCluster(DoctorContext host) {
    if (!host.isRoot()) {
      return CheckResult.skipped("needs root");
    }
    String start = ProgramName.NAME + " up --data-dir " + host.spec().dataDirectory();
    return host.spec().network().isHostNode()
        ? CheckResult.fail(
            "this host is node " + host.spec().network().node() + " but is stopped", start)
        : CheckResult.skipped("no cluster is running on this host");
  }

  private void startClusterChecks(ClusterSpec spec, DoctorApiClient api, DoctorTestPods pods) {
    Duration timeout = DoctorCheck.DEFAULT_TIMEOUT;
    ClusterChecks cluster = new ClusterChecks(spec, api);
    add(DoctorCheck.start("components", cluster::components));
    add(
        DoctorCheck.start(
            "certificates", () -> ClusterChecks.certificates(spec.layout().pki(), Instant.now())));
    add(DoctorCheck.start("runtime-config", cluster::runtimeConfiguration));
    DoctorCheck server = add(DoctorCheck.start("api-server", cluster::apiServer));
    add(server.then("nodes", timeout, cluster::nodes));
    if (!spec.runsNodes()) {
      add(
          DoctorCheck.done(
              "probe-pods", CheckResult.skipped("this host still runs kubeadm's kubelet")));
      return;
    }
    add(server.then("node-to-node", timeout, cluster::nodeToNode));
    add(server.then("clock-skew", timeout, cluster::clockSkew));

    DoctorCheck started =
        add(server.then("probe-pods", DoctorTestPods.TIMEOUT.plus(timeout), pods::start));
    DoctorConnectivityChecks traffic = new DoctorConnectivityChecks(spec, pods);
    add(started.then("pod-to-pod", timeout, traffic::sameNode));
    add(started.then("pod-across-nodes", timeout, traffic::acrossNodes));
    add(started.then("pod-to-service", timeout, traffic::service));
    add(started.then("pod-to-api-server", timeout, traffic::apiServer));
    add(started.then("cluster-dns", timeout, traffic::clusterDns));

    if (DoctorContext.isIsolated(spec)) {
      for (String name : List.of("external-dns", "pod-to-outside", "registry")) {
        add(DoctorCheck.done(name, DoctorContext.skippedAsIsolated(spec)));
      }
      return;
    }
    add(started.then("external-dns", timeout, () -> traffic.externalDns(target(spec))));
    add(started.then("pod-to-outside", timeout, () -> traffic.outside(target(spec))));
    Optional<String> image = options.image();
    add(
        image.isPresent()
            ? started.then("registry", PULL_TIMEOUT, () -> pods.pull(image.get()))
            : DoctorCheck.start("registry", () -> RegistryCheck.of(spec).run()));
  }

  private URI target(ClusterSpec spec) throws IOException {
    return options.url().isPresent() ? options.url().get() : RegistryCheck.of(spec).firstHop();
  }

  private DoctorCheck add(DoctorCheck check) {
    checks.add(check);
    return check;
  }

  /** Returns the results of {@link #run} as text. */
  public String results() {
    return checks.stream()
        .map(check -> check.result().text(check.name()) + "\n")
        .collect(Collectors.joining());
  }

  private boolean report(PrintWriter out, boolean json) throws InterruptedException {
    BlockingQueue<DoctorCheck> finished = new ArrayBlockingQueue<>(checks.size());
    checks.forEach(check -> check.whenDone(() -> finished.add(check)));
    for (int left = checks.size(); left > 0; left--) {
      DoctorCheck check = finished.take();
      if (!json) {
        out.println(check.result().text(check.name()));
        out.flush();
      }
    }
    boolean isHealthy = count(Status.FAIL) == 0;
    if (json) {
      List<JsonObject> all = checks.stream().map(one -> one.result().toJson(one.name())).toList();
      JsonObject report = JsonObject.of("ok", isHealthy, "checks", JsonArray.copyOf(all));
      out.println(new String(Json.writeIndented(report), StandardCharsets.UTF_8).strip());
    } else {
      long warnings = count(Status.WARNING);
      out.printf(
          "%n%d failed, %d %s, %d ok, %d skipped%n",
          count(Status.FAIL),
          warnings,
          warnings == 1 ? "warning" : "warnings",
          count(Status.OK),
          count(Status.SKIPPED));
    }
    out.flush();
    return isHealthy;
  }

  private long count(Status status) {
    return checks.stream().filter(check -> check.result().status() == status).count();
  }
}
