package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests events in both API groups, which serve the same objects. */
@ExtendWith(ApiServerExtension.class)
class EventsTest {
  private static String core(ApiFixture api) {
    return "'message':'This is a test event','reason':'Test','type':'Normal','count':1,"
        + "'source':{'component':'test'},'involvedObject':{'namespace':'%s','kind':'Pod','name':'a'}"
            .formatted(api.namespace());
  }

  private static String events(ApiFixture api) {
    return "'note':'This is a test event','reason':'Test','action':'Do','type':'Normal',"
        + "'eventTime':'2030-01-01T00:00:00.000000Z','reportingController':'test-controller',"
        + "'reportingInstance':'test-node','regarding':{'namespace':'%s','kind':'Pod','name':'a'}"
            .formatted(api.namespace());
  }

  @Test
  @DisplayName("Events should manage the lifecycle of an event")
  void coreEventLifecycle(ApiFixture api) throws Exception {
    ApiOperationsCheck.of("v1/events", core(api)).check(api);
  }

  @Test
  @DisplayName("Events should delete a collection of events")
  void deletesCoreEventCollection(ApiFixture api) throws Exception {
    api.assertDeleteCollection("v1/events", core(api));
  }

  @Test
  @DisplayName(
      "Events API should ensure that an event can be fetched, patched, deleted, and listed")
  void eventsApiLifecycle(ApiFixture api) throws Exception {
    ApiOperationsCheck.of("events.k8s.io/v1/events", events(api)).check(api);
    String path = api.namespacedPath("events.k8s.io/v1/events");
    api.create(path, "'metadata':{'name':'a'}," + events(api));
    String series = "'series':{'count':2,'lastObservedTime':'2030-01-01T00:00:01.000000Z'}";
    JsonObject patched =
        api.client().patch(path + "/a", "strategic-merge-patch", "{" + series + "}").ok();
    assertThat(patched.integerAt("series", "count")).isEqualTo(2);
    patched.ensureObject("series").put("count", 100L);
    assertThat(api.client().put(path + "/a", patched).ok().integerAt("series", "count"))
        .isEqualTo(100);
    assertThat(api.get(api.namespacedPath("v1/events") + "/a").string("message"))
        .isEqualTo("This is a test event");
  }

  @Test
  @DisplayName("Events API should delete a collection of events")
  void deletesEventsApiCollection(ApiFixture api) throws Exception {
    api.assertDeleteCollection("events.k8s.io/v1/events", events(api));
  }
}
