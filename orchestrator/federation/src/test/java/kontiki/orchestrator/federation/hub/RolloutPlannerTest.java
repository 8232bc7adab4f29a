package kontiki.orchestrator.federation.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.federation.api.ManifestSet;
import kontiki.orchestrator.federation.api.StatusCondition;
import kontiki.orchestrator.federation.api.Work;
import kontiki.orchestrator.federation.api.WorkHealth;
import org.junit.jupiter.api.Test;

class RolloutPlannerTest {
  private static final String WAVES =
      "waves: [{name: first, clusterSelector: {matchLabels: {name: c}}}]";
  private static final String FAILOVER = "failover: {standbySelector: {}, afterSeconds: 60}";
  private static final WorkHealth FAILED = WorkHealth.failed("bad image");

  private final Map<String, MemberCluster> members = new TreeMap<>();
  private final Map<String, Work> works = new TreeMap<>();
  private ManifestSet set = new ManifestSet(0, new JsonObject());
  private ManifestSet stable = set;
  private int updates;

  RolloutPlannerTest() {
    List.of("a", "b", "c").forEach(name -> lastHeartbeat(name, 0));
  }

  private void lastHeartbeat(String name, int secondsAgo) {
    members.put(
        name,
        new MemberCluster(
            name, JsonObject.of("name", name), secondsAgo < 40, Duration.ofSeconds(secondsAgo)));
  }

  private void apply(String clusters, String fields) {
    String yaml =
        """
        clusterSelector: {matchExpressions: [{key: name, operator: In, values: [%s]}]}
        manifests: [{apiVersion: v1, kind: ConfigMap, metadata: {name: x}}]
        %s
        """
            .formatted(clusters, fields);
    set =
        new ManifestSet(
            set.revision() + 1,
            Yaml.parseObject(yaml.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, _ -> {}));
  }

  private RolloutPlan plan() {
    return RolloutPlanner.plan(set, stable, List.copyOf(members.values()), works);
  }

  /** Executes one plan, and returns the updated clusters. A minus sign marks a removal. */
  private List<String> step() {
    List<String> updated = new ArrayList<>();
    for (RolloutPlan.Update update : plan().updates()) {
      Work work = works.getOrDefault(update.cluster(), new Work(new JsonObject()));
      works.put(update.cluster(), work.updated(update.set(), update.manifests(), "id" + updates++));
      updated.add((update.manifests().isEmpty() ? "-" : "") + update.cluster());
    }
    return updated;
  }

  private Work work(String cluster) {
    return Objects.requireNonNull(works.get(cluster));
  }

  private void report(String cluster, WorkHealth health) {
    JsonArray conditions = new JsonArray();
    for (StatusCondition condition :
        List.of(
            health.toCondition(),
            StatusCondition.of("Applied", true, "Applied", work(cluster).updateLabel()))) {
      conditions.add(condition.toJson(new JsonObject(), 0, Instant.EPOCH));
    }
    work(cluster).json().put("status", JsonObject.of("conditions", conditions));
  }

  private void completeInOrder(String... clusters) {
    for (String cluster : clusters) {
      assertThat(step()).containsExactly(cluster);
      assertThat(step()).as("before the agent reports").isEmpty();
      report(cluster.replace("-", ""), WorkHealth.HEALTHY);
    }
    assertThat(plan().health()).isEqualTo(WorkHealth.HEALTHY);
    stable = set;
  }

  @Test
  void stopsAtTheFirstFailureUntilTheNextRevision() {
    apply("a, b, c", WAVES);
    completeInOrder("c", "a", "b");
    apply("a, b, c", WAVES);
    assertThat(step()).containsExactly("c");
    report("c", FAILED);
    assertThat(step()).isEmpty();
    assertThat(plan().health()).isEqualTo(WorkHealth.failed("cluster c: bad image"));
    apply("a, b, c", WAVES);
    completeInOrder("c", "a", "b");
  }

  @Test
  void failureStopsAConcurrentWave() {
    apply("a, b, c", "waves: [{name: all, clusterSelector: {}, maxConcurrent: 2}]");
    assertThat(step()).containsExactly("a", "b");
    report("a", WorkHealth.HEALTHY);
    report("b", FAILED);
    assertThat(step()).isEmpty();
    report("b", WorkHealth.progressing("starting"));
    assertThat(step()).containsExactly("c");
  }

  @Test
  void unreachableClusterBlocksLaterOnesAndIsNotReplaced() {
    apply("a, b", "");
    assertThat(step()).containsExactly("a");
    report("a", WorkHealth.HEALTHY);
    lastHeartbeat("a", 100_000);
    assertThat(step()).isEmpty();
    assertThat(plan().clusters())
        .extracting(RolloutPlan.ClusterStatus::state)
        .containsExactly("Unreachable", "Waiting");
  }

  @Test
  void movingAddsBeforeItRemoves() {
    apply("a", "");
    completeInOrder("a");
    apply("mistyped", "");
    assertThat(step()).isEmpty();
    apply("b", "");
    completeInOrder("b", "-a");
    assertThat(plan().emptiedWorks()).containsExactly(work("a"));
  }

  @Test
  void failoverKeepsItsStandbyUntilThePrimaryIsHealthy() {
    apply("a", FAILOVER);
    completeInOrder("a");
    lastHeartbeat("b", 50);
    lastHeartbeat("a", 59);
    assertThat(step()).isEmpty();
    lastHeartbeat("a", 60);
    completeInOrder("c");
    lastHeartbeat("b", 0);
    assertThat(step()).isEmpty();
    lastHeartbeat("a", 0);
    report("a", FAILED);
    assertThat(step()).isEmpty();
    report("a", WorkHealth.HEALTHY);
    completeInOrder("-c");
  }

  @Test
  void failoverDuringAStoppedRolloutUsesTheCompletedRevision() {
    apply("a, b", FAILOVER);
    completeInOrder("a", "b");
    apply("a, b", FAILOVER);
    assertThat(step()).containsExactly("a");
    report("a", FAILED);
    lastHeartbeat("b", 60);
    assertThat(step()).containsExactly("c");
    assertThat(step()).isEmpty();
    assertThat(work("c").revision()).isEqualTo(1);
  }

  @Test
  void standbyDoesNotGetTheRevisionThatFailedInTheLostCluster() {
    apply("a, b", FAILOVER);
    completeInOrder("a", "b");
    apply("a, b", FAILOVER);
    assertThat(step()).containsExactly("a");
    report("a", FAILED);
    lastHeartbeat("a", 60);
    assertThat(step()).containsExactly("c");
    report("c", WorkHealth.HEALTHY);
    assertThat(step()).isEmpty();
    assertThat(work("c").revision()).isEqualTo(1);
  }
}
