package kontiki.kvstore.server.front;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.AlarmType;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.metrics.HealthMetrics;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.health.HealthProblem;
import org.jspecify.annotations.Nullable;

/** The checks behind /health, /livez and /readyz, named as in etcd. Blocking and thread-safe. */
final class EtcdHealthChecks {
  /** The result of a check. The reason is empty if it passed. */
  record Result(String name, String reason) {
    boolean ok() {
      return reason.isEmpty();
    }

    String line() {
      return ok() ? "[+]" + name + " ok\n" : "[-]" + name + " failed: " + reason + "\n";
    }
  }

  /** A check that etcd does not have. It is listed only when it fails. */
  private static final String MEMBER_HEALTH = "member_health";

  private final RaftNode node;
  private final HealthMetrics metrics;
  private final Map<String, Map<String, Supplier<String>>> checks = new LinkedHashMap<>();

  EtcdHealthChecks(RaftNode node, BooleanSupplier learner, HealthMetrics metrics) {
    this.metrics = metrics;
    this.node = node;
    Map<String, Supplier<String>> live = new LinkedHashMap<>();
    live.put("serializable_read", () -> checkRead(true));
    Map<String, Supplier<String>> ready = new LinkedHashMap<>();
    ready.put("data_corruption", this::checkCorruption);
    ready.put("serializable_read", () -> checkRead(true));
    ready.put("linearizable_read", () -> checkRead(false));
    ready.put("non_learner", () -> learner.getAsBoolean() ? "not supported for learner" : "");
    if (!node.role().isLeader()
        && node.role().hasLeader()
        && node.log().committedSinceStop() >= WarmUpCheck.MIN_MISSED_ENTRIES) {
      ready.put("warm_up", new WarmUpCheck(() -> node.role().isLeader(), System::nanoTime)::run);
    }
    checks.put("/livez", live);
    checks.put("/readyz", ready);
  }

  /**
   * Runs the checks for a path: a group such as {@code /readyz}, or a single check such as {@code
   * /readyz/data_corruption}.
   *
   * @return null if the path is unknown
   */
  @Nullable List<Result> run(String path, Collection<String> excluded) {
    Map<String, Supplier<String>> all = checks.get(path);
    HealthProblem problem = node.health().problem();
    if (path.equals("/readyz") && problem != null && !excluded.contains(MEMBER_HEALTH)) {
      // The other checks could hang on such a member.
      return List.of(run(path, MEMBER_HEALTH, problem::description));
    }
    if (all != null) {
      List<Result> results = new ArrayList<>();
      all.forEach((name, check) -> {
        if (!excluded.contains(name)) {
          results.add(run(path, name, check));
        }
      });
      return results;
    }
    int slash = path.lastIndexOf('/');
    Map<String, Supplier<String>> group = checks.get(path.substring(0, Math.max(0, slash)));
    String name = path.substring(slash + 1);
    Supplier<String> check = group == null ? null : group.get(name);
    return check == null ? null : List.of(run(path.substring(0, slash), name, check));
  }

  private Result run(String group, String name, Supplier<String> check) {
    Result result = new Result(name, check.get());
    metrics.recordCheck(group.substring(1), name, result.ok());
    return result;
  }

  /** Returns the failure reason for /health, or an empty string if the member is healthy. */
  String health(boolean serializable, Collection<String> excludedAlarms) {
    for (AlarmMember alarm : alarms()) {
      if (!excludedAlarms.contains(alarm.getAlarm().name())) {
        return "ALARM " + alarm.getAlarm().name();
      }
    }
    HealthProblem problem = node.health().problem();
    boolean isExcluded =
        problem == HealthProblem.FULL_DISK && excludedAlarms.contains(AlarmType.NOSPACE.name());
    if (!serializable && problem != null && !isExcluded) {
      return "MEMBER UNHEALTHY: " + problem.description();
    }
    if (!serializable && !node.role().hasLeader()) {
      return "RAFT NO LEADER";
    }
    String readError = checkRead(serializable);
    return readError.isEmpty() ? "" : "RANGE ERROR:" + readError;
  }

  private String checkCorruption() {
    return alarms().stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT)
        ? "alarm activated: CORRUPT"
        : "";
  }

  private List<AlarmMember> alarms() {
    try (StoreView view = node.store().view()) {
      return view.alarms();
    }
  }

  private String checkRead(boolean serializable) {
    if (!serializable && node.reads().barrier().join() instanceof Outcome.Refused refused) {
      return refused.error().message();
    }
    try (StoreView view = node.store().view()) {
      return view.state().revision() > 0 ? "" : "the store is empty";
    }
  }
}
