package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests evictions against PodDisruptionBudgets. The tests write the budget status in place of the
 * controller.
 */
@ExtendWith(ApiServerExtension.class)
class EvictionTest {
  private static final String BUDGETS = "policy/v1/poddisruptionbudgets";

  /** Creates a running pod, which stays until its grace period expires. */
  private static String running(ApiFixture api, String name, boolean ready) throws Exception {
    String path = api.namespacedPath("v1/pods");
    api.create(
        path,
        "'metadata':{'name':'%s','labels':{'app':'web'}},'spec':{'nodeName':'n1','containers':[{'name':'c','image':'example.com/c:1'}]}"
            .formatted(name));
    String status = "{'status':{'phase':'Running','conditions':[{'type':'Ready','status':'%s'}]}}";
    api.client()
        .patch(
            path + "/" + name + "/status",
            "merge-patch",
            status.formatted(ready ? "True" : "False"))
        .ok();
    return path + "/" + name;
  }

  private static String budget(ApiFixture api, String spec, String status) throws Exception {
    String path = api.namespacedPath(BUDGETS);
    api.create(
        path,
        "'metadata':{'name':'web'},'spec':{%s'selector':{'matchLabels':{'app':'web'}}}"
            .formatted(spec));
    status(api, status);
    return path + "/web";
  }

  private static void status(ApiFixture api, String status) throws Exception {
    api.client()
        .patch(
            api.namespacedPath(BUDGETS) + "/web/status",
            "merge-patch",
            "{'status':{%s}}".formatted(status))
        .ok();
  }

  private static TestClient.Response evict(ApiFixture api, String pod, String options)
      throws IOException, InterruptedException {
    String name = pod.substring(pod.lastIndexOf('/') + 1);
    return api.client()
        .post(
            pod + "/eviction",
            "{'apiVersion':'policy/v1','kind':'Eviction','metadata':{'name':'%s'}%s}"
                .formatted(name, options));
  }

  private static String cause(TestClient.Response response) {
    assertThat(response.code()).isEqualTo(429);
    assertThat(response.body().string("message", ""))
        .isEqualTo("Cannot evict pod as it would violate the pod's disruption budget.");
    return response.body().objectAt("details").objects("causes").getFirst().string("message", "");
  }

  @Test
  void decrementsBudgetAndSetsDisruptionCondition(ApiFixture api) throws Exception {
    String first = running(api, "first", true);
    String second = running(api, "second", true);
    String budget =
        budget(
            api,
            "'minAvailable':1,",
            "'observedGeneration':1,'disruptionsAllowed':1,'currentHealthy':2,'desiredHealthy':1");
    evict(api, first, ",'deleteOptions':{'dryRun':['All']}").ok();
    assertThat(api.get(budget).at("status", "disruptionsAllowed")).isEqualTo(1L);
    assertThat(api.get(first).at("metadata", "deletionTimestamp")).isNull();
    evict(api, first, "").ok();
    assertThat(api.get(budget).at("status", "disruptionsAllowed")).isEqualTo(0L);
    assertThat(api.get(budget).objectAt("status", "disruptedPods").has("first")).isTrue();
    assertThat(api.get(budget).objectAt("status").objects("conditions"))
        .extracting(
            each -> each.string("type") + "=" + each.string("status") + " " + each.string("reason"))
        .containsExactly("DisruptionAllowed=False InsufficientPods");
    JsonObject going = api.get(first);
    assertThat(going.at("metadata", "deletionTimestamp")).isNotNull();
    assertThat(going.objectAt("status").objects("conditions"))
        .anyMatch(each ->
            each.string("type", "").equals("DisruptionTarget")
                && each.string("status", "").equals("True")
                && each.string("reason", "").equals("EvictionByEvictionAPI"));
    assertThat(cause(evict(api, second, "")))
        .isEqualTo("The disruption budget web needs 1 healthy pods and has 2 currently");
    assertThat(cause(evict(api, second, ",'deleteOptions':{'dryRun':['All']}")))
        .contains("needs 1");
    assertThat(api.get(second).at("metadata", "deletionTimestamp")).isNull();
  }

  @Test
  void waitsForBudgetToBeObserved(ApiFixture api) throws Exception {
    String pod = running(api, "a", true);
    budget(api, "'minAvailable':0,", "'disruptionsAllowed':1");
    TestClient.Response response = evict(api, pod, "");
    assertThat(cause(response))
        .isEqualTo("The disruption budget web is still being processed by the server.");
    assertThat(response.body().at("details", "retryAfterSeconds")).isEqualTo(10L);
    status(api, "'observedGeneration':1");
    evict(api, pod, "").ok();
  }

  @Test
  void evictsUnhealthyPodIfBudgetIsHealthy(ApiFixture api) throws Exception {
    String none =
        "'observedGeneration':1,'disruptionsAllowed':0,'desiredHealthy':2,'currentHealthy':";
    budget(api, "'minAvailable':2,", none + "1");
    String pod = running(api, "broken", false);
    assertThat(cause(evict(api, pod, ""))).contains("needs 2 healthy pods and has 1");
    status(api, none + "2");
    evict(api, pod, "").ok();
  }

  @Test
  void evictsUnhealthyPodWithAlwaysAllowPolicy(ApiFixture api) throws Exception {
    budget(
        api,
        "'minAvailable':2,'unhealthyPodEvictionPolicy':'AlwaysAllow',",
        "'observedGeneration':1,'disruptionsAllowed':0,'desiredHealthy':2,'currentHealthy':0");
    evict(api, running(api, "broken", false), "").ok();
    evict(api, running(api, "works", true), "").rejected(429);
  }

  @Test
  void rejectsPodWithTwoBudgets(ApiFixture api) throws Exception {
    String pod = running(api, "a", true);
    budget(api, "'minAvailable':0,", "'observedGeneration':1,'disruptionsAllowed':1");
    api.create(
        api.namespacedPath(BUDGETS),
        "'metadata':{'name':'all'},'spec':{'maxUnavailable':1,'selector':{}}");
    assertThat(evict(api, pod, "").rejected(500))
        .startsWith("This pod has more than one PodDisruptionBudget");
  }

  @Test
  void enforcesResourceVersionPrecondition(ApiFixture api) throws Exception {
    String pod = running(api, "a", true);
    String seen = ",'deleteOptions':{'preconditions':{'resourceVersion':'%s'}}";
    evict(api, pod, seen.formatted("1")).rejected(409);
    evict(api, pod, seen.formatted(ApiFixture.version(api.get(pod)))).ok();
  }

  @Test
  void enforcesPreconditionsForPendingPod(ApiFixture api) throws Exception {
    String path = api.namespacedPath("v1/pods");
    api.create(
        path,
        "'metadata':{'name':'new'},'spec':{'containers':[{'name':'c','image':'example.com/c:1'}]}");
    String seen = ",'deleteOptions':{'preconditions':{'%s':'%s'}}";
    evict(api, path + "/new", seen.formatted("resourceVersion", "1")).rejected(409);
    evict(api, path + "/new", seen.formatted("uid", "another")).rejected(409);
    assertThat(api.get(path + "/new").objectAt("status").objects("conditions")).isEmpty();
    evict(api, path + "/new", "").ok();
  }

  @Test
  void uidMismatchDoesNotConsumeBudget(ApiFixture api) throws Exception {
    String pod = running(api, "a", true);
    String budget =
        budget(api, "'minAvailable':0,", "'observedGeneration':1,'disruptionsAllowed':1");
    evict(api, pod, ",'deleteOptions':{'preconditions':{'uid':'another'}}").rejected(409);
    assertThat(api.get(budget).at("status", "disruptionsAllowed")).isEqualTo(1L);
  }

  /** The scheduler and others update pending pods, which must not make a drain fail. */
  @Test
  void evictsPendingPodDespiteConcurrentUpdates(ApiFixture api) throws Exception {
    String path = api.namespacedPath("v1/pods");
    try (ExecutorService others = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 20; i++) {
        String pod = path + "/busy" + i;
        api.create(
            path,
            "'metadata':{'name':'busy%d'},'spec':{'containers':[{'name':'c','image':'example.com/c:1'}]}"
                .formatted(i));
        Future<Integer> changes =
            others.submit(() -> {
              int count = 0;
              String label = "{'metadata':{'labels':{'n':'%d'}}}";
              while (api.client().patch(pod, "merge-patch", label.formatted(count)).code() == 200) {
                count++;
              }
              return count;
            });
        TestClient.Response response = evict(api, pod, "");
        // There is nothing left to update, whatever the response was.
        api.client().delete(pod);
        changes.get();
        response.ok();
      }
    }
  }

  /** Concurrent evictions must not exceed the budget. */
  @Test
  void neverExceedsBudget(ApiFixture api) throws Exception {
    int granted = 3;
    List<String> pods = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      pods.add(running(api, "p" + i, true));
    }
    budget(
        api,
        "'maxUnavailable':3,",
        "'observedGeneration':1,'disruptionsAllowed':3,'currentHealthy':12,'desiredHealthy':9");
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Integer>> responses =
          pods.stream().map(pod -> clients.submit(() -> evict(api, pod, "").code())).toList();
      int done = 0;
      for (Future<Integer> response : responses) {
        assertThat(response.get()).isIn(201, 429);
        done += response.get() == 201 ? 1 : 0;
      }
      assertThat(done).isEqualTo(granted);
    }
    assertThat(api.get(api.namespacedPath("v1/pods")).objects("items"))
        .filteredOn(pod -> pod.at("metadata", "deletionTimestamp") != null)
        .hasSize(granted);
  }
}
