package kontiki.node.host.doctor;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.doctor.Result.Status;
import kontiki.node.host.machine.Engine;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.network.NetworkSurvey;
import kontiki.node.host.supervise.ComponentReport;
import kontiki.node.host.supervise.Phase;
import kontiki.node.host.supervise.StateFile;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.pki.ca.CertificateEnds;
import kontiki.pki.ca.PkiCommand;
import kontiki.pki.ca.PkiDirectory;
import picocli.CommandLine;

/** The checks of a running cluster that need no pod. */
final class ClusterChecks {

  private static final Duration EXPIRY_WARNING = Duration.ofDays(30);
  private static final Duration MAX_SKEW = Duration.ofSeconds(10);

  /** A node is NotReady once its Lease has not changed for this long. */
  private static final Duration MAX_LEASE_AGE = Duration.ofSeconds(60);

  private static final String STATUS = Called.NAME + " status";

  private final ClusterSpec spec;
  private final ClusterApi api;

  ClusterChecks(ClusterSpec spec, ClusterApi api) {
    this.spec = spec;
    this.api = api;
  }

  Result components() throws IOException {
    Layout layout = spec.layout();
    if (StateFile.supervisor(layout.state()).filter(ProcessIdentity::isAlive).isEmpty()) {
      return Result.fail("the supervisor is not running", Called.NAME + " up");
    }
    List<ComponentReport> reports = StateFile.read(layout.state());
    List<Result> problems = new ArrayList<>();
    for (ComponentReport report : reports) {
      boolean isRunning = report.phase() == Phase.RUNNING;
      if (!isRunning || report.process().filter(ProcessIdentity::isAlive).isEmpty()) {
        problems.add(
            Result.fail(
                report.name()
                    + (isRunning ? " has exited" : " is " + report.phase().word())
                    + (report.problem().isEmpty() ? "" : " (" + report.problem() + ")"),
                "read its log: tail " + layout.log(report.processName())));
      }
    }
    return Result.of(problems, "all " + reports.size() + " are healthy");
  }

  static Result certificates(Path pki, Instant now) throws IOException {
    StringWriter defects = new StringWriter();
    PrintWriter out = new PrintWriter(defects, true);
    CommandLine verify = new CommandLine(new PkiCommand()).setOut(out).setErr(out);
    verify.setExecutionExceptionHandler((failure, _, _) -> {
      out.println(Check.reason(failure));
      return 1;
    });
    String renew = Called.NAME + " pki renew --dir " + pki;
    if (verify.execute("verify", "--dir", pki.toString()) != 0) {
      String fix =
          "correct these files; on a control plane, '" + renew + " --all' reissues certificates";
      return Result.of(defects.toString().lines().map(one -> Result.fail(one, fix)).toList(), "");
    }
    List<CertificateEnds.End> ends = CertificateEnds.of(PkiDirectory.open(pki)).all();
    return Result.of(
        ends.stream()
            .filter(end -> end.until().isBefore(now.plus(EXPIRY_WARNING)))
            .map(end ->
                Result.warning(
                    end + " expires on " + end.until(),
                    Files.exists(PkiDirectory.open(pki).certificate(end.set(), end.name()))
                        ? "on a control plane: " + renew + " --all"
                        : "rotate the CA; see '" + Called.NAME + " pki rotate --help'"))
            .toList(),
        "all " + ends.size() + " are valid for more than " + EXPIRY_WARNING.toDays() + " days");
  }

  Result runtimeConfiguration() throws IOException {
    return Result.of(Status.WARNING, Engine.warnings(spec), "all registry settings take effect");
  }

  Result apiServer() throws IOException {
    api.connect();
    try {
      api.get("/api");
      return Result.ok(api.server() + " responds");
    } catch (ApiException failed) {
      return Result.fail(
          Check.reason(failed),
          failed.code() == 0 || failed.isRetriable()
              ? "run '" + STATUS + "' on a control plane, and check the firewall in front of it"
              : "use an administrator's credentials with --kubeconfig");
    }
  }

  Result nodes() {
    return nodes(api.list("/api/v1/nodes"));
  }

  static Result nodes(List<JsonObject> nodes) {
    if (nodes.isEmpty()) {
      return Result.fail("no node has registered", STATUS);
    }
    List<Result> problems = new ArrayList<>();
    for (JsonObject node : nodes) {
      String name = ClusterApi.name(node);
      Map<String, JsonObject> conditions = new LinkedHashMap<>();
      ClusterApi.status(node, "conditions")
          .forEach(one -> conditions.put(one.string("type", ""), one));
      if (!ClusterApi.isReady(node)) {
        String why = conditions.getOrDefault("Ready", JsonObject.of()).string("message", "");
        problems.add(
            Result.fail(
                name + " is not Ready" + (why.isEmpty() ? "" : " (" + why + ")"),
                "run '" + STATUS + "' on the host of " + name));
      }
      conditions.forEach((type, condition) -> {
        if (type.endsWith("Pressure") && condition.string("status", "").equals("True")) {
          String resource =
              switch (type) {
                case "DiskPressure" -> "disk space or inodes";
                case "MemoryPressure" -> "memory";
                default -> "resources";
              };
          problems.add(Result.fail(name + " has " + type, "free " + resource + " on " + name));
        }
      });
    }
    return Result.of(problems, nodes.size() + " of " + nodes.size() + " Ready, without pressure");
  }

  /** A node that has just started has not reported on the others yet, which is not a failure. */
  Result nodeToNode() throws IOException, InterruptedException {
    JsonObject survey = new NetworkSurvey(spec).take().toJson();
    boolean isConnected =
        survey.objects("nodes").stream()
            .allMatch(node ->
                node.bool("answers")
                    && node.objects("ways").stream().allMatch(way -> way.bool("reached")));
    String fix = "'" + STATUS + " --network' shows which connections fail";
    return isConnected
        ? Result.ok("no node reports an unreachable node")
        : Result.of(
            survey.strings("problems").stream().map(one -> Result.fail(one, fix)).toList(), "");
  }

  Result clockSkew() {
    if (!spec.site().isMachine()) {
      return Result.skipped("all nodes share this host's clock");
    }
    Instant before = Instant.now();
    Instant created = serverTime();
    List<Result> problems = new ArrayList<>();
    skew("the API server", created, before.minus(MAX_SKEW), Instant.now()).ifPresent(problems::add);
    if (api.isAdmin()) {
      Set<String> ready =
          api.list("/api/v1/nodes").stream()
              .filter(ClusterApi::isReady)
              .map(ClusterApi::name)
              .collect(Collectors.toSet());
      for (JsonObject lease :
          api.list("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases")) {
        String renewed = ClusterApi.text(lease, "spec", "renewTime");
        String node = ClusterApi.name(lease);
        if (ready.contains(node) && !renewed.isEmpty()) {
          skew("node " + node, Instant.parse(renewed), before.minus(MAX_LEASE_AGE), Instant.now())
              .ifPresent(problems::add);
        }
      }
    }
    String others = api.isAdmin() ? "the API server's and the nodes'" : "the API server's";
    return Result.of(problems, "this host's clock agrees with " + others);
  }

  /**
   * The API server sends no Date header, so this reads the timestamp of a dry-run Event, which a
   * kubelet may create.
   */
  private Instant serverTime() {
    JsonObject event =
        Json.parseObject(
            """
            {"apiVersion": "v1", "kind": "Event", "metadata": {"generateName": "doctor-"},
             "involvedObject": {"kind": "Node"}}
            """);
    event.ensureObject("involvedObject").put("name", spec.site().node());
    JsonObject stamped = api.create("/api/v1/namespaces/default/events?dryRun=All", event);
    return Instant.parse(ClusterApi.text(stamped, "metadata", "creationTimestamp"));
  }

  /**
   * Checks that another host's timestamp lies between earliest and now, allowing for the maximum
   * skew.
   */
  static Optional<Result> skew(String machine, Instant stamp, Instant earliest, Instant now) {
    if (!stamp.isBefore(earliest) && !stamp.isAfter(now.plus(MAX_SKEW))) {
      return Optional.empty();
    }
    return Optional.of(
        Result.fail(
            "the clock of %s is about %d s %s this host's"
                .formatted(
                    machine,
                    Duration.between(now, stamp).abs().toSeconds(),
                    stamp.isAfter(now) ? "ahead of" : "behind"),
            "on both hosts: timedatectl set-ntp true"));
  }
}
