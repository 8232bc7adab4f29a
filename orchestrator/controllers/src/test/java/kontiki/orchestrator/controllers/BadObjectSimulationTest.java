package kontiki.orchestrator.controllers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that extreme and malformed objects fail in isolation, within bounded time and memory. */
class BadObjectSimulationTest {
  private static final String MAX_INT = "2147483647";
  private static final String MAX_LONG = "9223372036854775807";
  private static final String SELECTOR = "'selector':{'matchLabels':{'app':'web'}}";
  private static final String TEMPLATE = template("");

  private final ControllerSimulation simulation = new ControllerSimulation(1);

  private static String template(String container) {
    return "'template':{'metadata':{'labels':{'app':'web'}},'spec':{'containers':[{'name':'c'%s}]}}"
        .formatted(container);
  }

  /** Creates an object from JSON in which ' stands for "; returns its UID. */
  private String create(String namespace, String resource, String metadata, String rest) {
    int slash = resource.lastIndexOf('/');
    String prefix = slash < 0 ? "/api/v1" : "/apis/" + resource.substring(0, slash);
    String path = prefix + "/namespaces/" + namespace + "/" + resource.substring(slash + 1);
    String kind = KINDS.get(resource.substring(slash + 1));
    String json =
        "{'apiVersion':'%s','kind':'%s','metadata':{%s},%s}"
            .formatted(slash < 0 ? "v1" : resource.substring(0, slash), kind, metadata, rest)
            .replace('\'', '"');
    byte[] response =
        simulation.client.send(
            ApiRequest.of("POST", path, "application/json", json.getBytes(UTF_8)));
    return Json.tree(response).path("metadata").path("uid").asString();
  }

  private static final Map<String, String> KINDS =
      Map.of(
          "replicasets",
          "ReplicaSet",
          "deployments",
          "Deployment",
          "statefulsets",
          "StatefulSet",
          "jobs",
          "Job",
          "cronjobs",
          "CronJob",
          "services",
          "Service",
          "pods",
          "Pod",
          "configmaps",
          "ConfigMap",
          "horizontalpodautoscalers",
          "HorizontalPodAutoscaler");

  private String create(String resource, String spec) {
    return create("default", resource, "'name':'web'", "'spec':{" + spec + "}");
  }

  private <T extends HasMetadata> List<T> all(Class<T> type) {
    return simulation.client.resource(type).inNamespace("default").listAll(ListOptions.ALL).items();
  }

  private boolean hasEvent(String text) {
    return simulation.events.stream().anyMatch(event -> event.contains(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"apps/v1/replicasets", "apps/v1/statefulsets", "batch/v1/jobs"})
  @Tag("long")
  void hugeWorkloadStopsAtPendingPodLimit(String resource) {
    // The limit is 30 pods of this size. Adopted small pods use up all but one slot.
    for (int i = 0; i < 29; i++) {
      String metadata =
          "'name':'web-N','labels':{'app':'web'},'annotations':{'batch.kubernetes.io/job-completion-index':'N'}";
      create("default", "pods", metadata.replace("N", Integer.toString(i)), "'spec':{}");
    }
    simulation.nodes.stop();
    simulation.settle(() -> true);
    String large = template(",'args':['" + "x".repeat(1_100_000) + "']");
    create(
        resource,
        ("'replicas':N,'parallelism':N,'completions':N,'completionMode':'Indexed',")
                .replace("N", MAX_INT)
            + "'podManagementPolicy':'Parallel',"
            + SELECTOR
            + ","
            + large);
    simulation.settle(() -> hasEvent("TooManyPendingPods"));
    assertThat(all(Pod.class)).hasSize(30);
  }

  @Test
  void surgeDoesNotOverflow() {
    create(
        "apps/v1/deployments",
        "'replicas':2,'strategy':{'rollingUpdate':{'maxSurge':"
            + MAX_INT
            + "}},"
            + SELECTOR
            + ","
            + TEMPLATE);
    simulation.settle(() -> all(Pod.class).size() == 2);
  }

  @Test
  void ordinalsStopAtMaxInt() {
    create(
        "apps/v1/statefulsets",
        "'replicas':5,'ordinals':{'start':2147483646},'podManagementPolicy':'Parallel',"
            + SELECTOR
            + ","
            + TEMPLATE);
    simulation.settle(() ->
        all(StatefulSet.class).getFirst().getStatus() != null
            && all(StatefulSet.class).getFirst().getStatus().getReplicas() == 2);
    assertThat(all(Pod.class))
        .extracting(pod -> pod.getMetadata().getName())
        .containsExactly("web-2147483646", "web-2147483647");
  }

  @Test
  void jobWithMaxDeadlineCompletes() {
    simulation.addNode("a");
    simulation.nodes.exits(_ -> Optional.of(0));
    create(
        "batch/v1/jobs", "'activeDeadlineSeconds':" + MAX_LONG + "," + SELECTOR + "," + TEMPLATE);
    simulation.settle(() -> hasEvent("Job completed"));
  }

  @Test
  void cronJobStartsOnceAfterYearsAndIgnoresOtherNamespaces() {
    String uid =
        create(
            "batch/v1/cronjobs",
            "'schedule':'* * * * *','startingDeadlineSeconds':"
                + MAX_LONG
                + ",'jobTemplate':{'spec':{'suspend':true,"
                + SELECTOR
                + ","
                + TEMPLATE
                + "}}");
    create(
        "other",
        "batch/v1/jobs",
        "'name':'forged','annotations':{'batch.kubernetes.io/cronjob-scheduled-timestamp':'9999-01-01T00:00:00Z'},"
            + "'ownerReferences':[{'apiVersion':'batch/v1','kind':'CronJob','name':'web','controller':true,'uid':'"
            + uid
            + "'}]",
        "'spec':{'suspend':true," + SELECTOR + "," + TEMPLATE + "}");
    simulation.advance(Duration.ofDays(3650));
    simulation.settle(() -> all(Job.class).size() == 1);
  }

  @Test
  void failingReconcileRecordsEventAndDoesNotBlockOthers() {
    create(
        "default",
        "apps/v1/replicasets",
        "'name':'broken'",
        "'spec':{'selector':{'matchLabels':{'a':'b'}}}");
    create("apps/v1/replicasets", SELECTOR + "," + TEMPLATE);
    simulation.settle(() ->
        hasEvent("ReconcileFailed: The replicaset controller failed")
            && all(Pod.class).size() == 1);
  }

  @Test
  void undecodableServiceKeepsSlicesAfterRestart() {
    create("services", "'selector':{'app':'web'}");
    simulation.settle(() -> all(EndpointSlice.class).size() == 1);
    simulation.client.send(
        ApiRequest.of(
            "PATCH",
            "/api/v1/namespaces/default/services/web",
            "application/merge-patch+json",
            "{\"spec\":{\"ports\":7}}".getBytes(UTF_8)));
    simulation.startStandby();
    simulation.takeOver();
    simulation.settle(() -> hasEvent("The endpointslice controller cannot decode"));
    assertThat(all(EndpointSlice.class)).hasSize(1);
  }

  @Test
  void ownershipCycleConverges() {
    String metadata = "'name':'%s','finalizers':['foregroundDeletion']";
    Map<String, String> uids =
        Map.of(
            "a",
            create("default", "configmaps", metadata.formatted("a"), "'data':{}"),
            "b",
            create("default", "configmaps", metadata.formatted("b"), "'data':{}"));
    var maps = simulation.client.resource(ConfigMap.class).inNamespace("default");
    Map.of("a", "b", "b", "a")
        .forEach((name, owner) -> {
          Map<String, Object> reference =
              Map.of(
                  "apiVersion",
                  "v1",
                  "kind",
                  "ConfigMap",
                  "name",
                  owner,
                  "uid",
                  uids.get(owner),
                  "blockOwnerDeletion",
                  true);
          maps.mergePatch(name, Map.of("metadata", Map.of("ownerReferences", List.of(reference))));
          maps.delete(name, DeleteOptions.ofUid(uids.get(name)));
        });
    simulation.settle(() -> maps.find("a").isPresent());
  }

  @Test
  void dependentInOtherNamespaceDoesNotBlockDeletion() {
    String uid =
        create(
            "default", "configmaps", "'name':'a','finalizers':['foregroundDeletion']", "'data':{}");
    create(
        "other",
        "configmaps",
        "'name':'b','finalizers':['example.com/forever'],'ownerReferences':[{'apiVersion':'v1','kind':'ConfigMap','name':'a','blockOwnerDeletion':true,'uid':'"
            + uid
            + "'}]",
        "'data':{}");
    var maps = simulation.client.resource(ConfigMap.class).inNamespace("default");
    simulation.settle(() -> maps.find("a").isPresent());
    maps.delete("a", DeleteOptions.ofUid(uid));
    simulation.settle(() -> maps.find("a").isEmpty());
  }

  @Test
  void undeletablePodDoesNotBlockPodGc() {
    for (String name : List.of("a", "b")) {
      create(
          "default",
          "pods",
          "'name':'" + name + "'",
          "'spec':{'nodeName':'gone','terminationGracePeriodSeconds':0}");
    }
    simulation.nodes.stop();
    simulation.forbid(path -> path.contains("/pods/a"));
    simulation.settle(() -> true);
    simulation.advance(Duration.ofMinutes(1));
    simulation.settle(() -> true);
    simulation.advance(Duration.ofMinutes(1));
    simulation.settle(() -> all(Pod.class).size() == 1);
  }

  /** CVE-2024-0793: a behavior with rules for one direction only. */
  @ParameterizedTest
  @ValueSource(strings = {"{}", "{'scaleDown':{}}", "{'scaleUp':{}}"})
  void autoscalerHandlesIncompleteBehavior(String behavior) {
    create("apps/v1/replicasets", "'replicas':1," + SELECTOR + "," + TEMPLATE);
    create(
        "autoscaling/v2/horizontalpodautoscalers",
        "'minReplicas':2,'maxReplicas':3,'behavior':"
            + behavior
            + ",'scaleTargetRef':{'apiVersion':'apps/v1','kind':'ReplicaSet','name':'web'}");
    simulation.settle(() -> hasEvent("SuccessfulRescale"));
  }
}
