package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestClient;

/**
 * The "should support API operations" check for any kind: discovery, create, get, list, patch,
 * update, delete and deletecollection, with a watch that reports every change.
 *
 * @param resource for example {@code batch/v1/cronjobs}
 * @param fields the object's fields other than metadata, with ' for "
 * @param names the names of three objects
 * @param status a status to write; empty if the kind has none
 * @param statusOnly whether a status write can change nothing but the status
 * @param observed whether the server updates the status when it sees an object
 */
record ApiOperationsCheck(
    String resource,
    String fields,
    List<String> names,
    String status,
    boolean statusOnly,
    boolean observed) {
  private static final String[] VERBS = {
    "create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"
  };
  private static final String MERGE = "merge-patch";
  private static final String LABEL = "kontiki.test/conformance";

  static ApiOperationsCheck of(String resource, String fields) {
    return new ApiOperationsCheck(resource, fields, List.of(), "", false, false);
  }

  ApiOperationsCheck named(String... three) {
    return new ApiOperationsCheck(resource, fields, List.of(three), status, statusOnly, observed);
  }

  ApiOperationsCheck withStatus(String text) {
    return new ApiOperationsCheck(resource, fields, names, text, false, observed);
  }

  ApiOperationsCheck withStatusOnly(String text) {
    return new ApiOperationsCheck(resource, fields, names, text, true, observed);
  }

  /** Expects the server to update the status of each new object. */
  ApiOperationsCheck withObservedStatus() {
    return new ApiOperationsCheck(resource, fields, names, status, statusOnly, true);
  }

  void check(ApiFixture api) throws Exception {
    new Run(api, pathOf(api)).all();
  }

  /** Returns the collection path, according to discovery. */
  private String pathOf(ApiFixture api) throws Exception {
    int slash = resource.lastIndexOf('/');
    String plural = resource.substring(slash + 1);
    List<JsonObject> resources =
        api.get(ApiFixture.root(resource.substring(0, slash))).objects("resources");
    JsonObject own =
        resources.stream().filter(each -> plural.equals(each.string("name"))).findFirst().get();
    assertThat(own.strings("verbs")).contains(VERBS);
    if (!status.isEmpty()) {
      assertThat(resources).anyMatch(each -> (plural + "/status").equals(each.string("name")));
    }
    return own.bool("namespaced") ? api.namespacedPath(resource) : ApiFixture.clusterPath(resource);
  }

  private final class Run {
    private final ApiFixture api;
    private final TestClient client;
    private final String path;
    private final String selected;
    private final List<String> named;
    private final List<String> events = new ArrayList<>();
    private boolean hasFinalizers;

    Run(ApiFixture api, String path) {
      this.api = api;
      this.client = api.client();
      this.path = path;
      this.selected = "?labelSelector=" + LABEL + "%3D" + api.namespace();
      this.named =
          names.isEmpty()
              ? List.of(api.namespace() + "-a", api.namespace() + "-b", api.namespace() + "-c")
              : names;
    }

    void all() throws Exception {
      String begin = ApiFixture.version(api.get(path));
      for (String name : named) {
        create(name);
      }
      assertThat(api.names(path + selected)).containsExactlyElementsOf(named);
      assertThat(api.names(ApiFixture.clusterPath(resource) + selected))
          .containsExactlyElementsOf(named);
      String one = path + "/" + named.getFirst();
      change(one);
      if (!status.isEmpty()) {
        changeStatus(one);
      }
      client.delete(one).ok();
      removeFinalizers(named.subList(0, 1));
      client.get(one).rejected(404);
      client.delete(path + selected).ok();
      removeFinalizers(named.subList(1, 3));
      assertThat(api.names(path + selected)).isEmpty();
      List<String> seen = new ArrayList<>();
      client.await(
          path + selected + "&resourceVersion=" + begin,
          event -> {
            seen.add(event.string("type") + " " + ApiFixture.name(event.object("object")));
            return seen.size() == events.size();
          });
      assertThat(seen).isEqualTo(events);
    }

    /** Removes the finalizers of deleted objects, standing in for their controller. */
    private void removeFinalizers(List<String> deleted) throws Exception {
      if (hasFinalizers) {
        deleted.forEach(name -> events.add("MODIFIED " + name));
        for (String name : deleted) {
          String one = path + "/" + name;
          assertThat(api.get(one).stringAt("metadata", "deletionTimestamp")).isNotEmpty();
          client.patch(one, MERGE, "{'metadata':{'finalizers':null}}").ok();
        }
      }
      deleted.forEach(name -> events.add("DELETED " + name));
    }

    private void create(String name) throws Exception {
      String metadata =
          "'metadata':{'name':'%s','labels':{'%s':'%s'}},".formatted(name, LABEL, api.namespace());
      JsonObject created = api.create(path, metadata + fields);
      assertThat(created.stringAt("metadata", "uid")).isNotEmpty();
      hasFinalizers = !created.ensureObject("metadata").strings("finalizers").isEmpty();
      events.add("ADDED " + name);
      if (observed) {
        awaitObserved(name);
        events.add("MODIFIED " + name);
        assertThat(api.get(path + "/" + name).get("spec")).isEqualTo(created.get("spec"));
      } else {
        assertThat(api.get(path + "/" + name)).isEqualTo(created);
      }
      client.post(path, "{" + metadata + fields + "}").rejected(409);
    }

    private void awaitObserved(String name) throws Exception {
      client.await(
          path + "?fieldSelector=metadata.name%3D" + name,
          event ->
              event.at("object", "status", "observedGeneration") != null
                  || event.at("object", "status", "conditions") != null);
    }

    private void change(String one) throws Exception {
      JsonObject old = api.get(one);
      JsonObject patched = patch(one, "patched", "");
      patched.ensureObject("metadata").ensureObject("annotations").put("updated", "true");
      JsonObject updated = client.put(one, patched).ok();
      assertThat(ApiFixture.annotation(updated, "updated")).isEqualTo("true");
      assertThat(ApiFixture.annotation(updated, "patched")).isEqualTo("true");
      client.put(one, old).rejected(409);
      events.add("MODIFIED " + named.getFirst());
    }

    private JsonObject patch(String where, String annotation, String more) throws Exception {
      JsonObject patched =
          client
              .patch(
                  where,
                  MERGE,
                  "{'metadata':{'annotations':{'" + annotation + "':'true'}}" + more + "}")
              .ok();
      assertThat(ApiFixture.annotation(patched, annotation)).isEqualTo("true");
      events.add("MODIFIED " + named.getFirst());
      return patched;
    }

    private void changeStatus(String one) throws Exception {
      if (statusOnly) {
        String more = "{'metadata':{'annotations':{'patchedstatus':'true'}},'status':{%s}}";
        JsonObject only = client.patch(one + "/status", MERGE, more.formatted(status)).ok();
        assertThat(only.object("status")).isNotNull();
        assertThat(ApiFixture.annotation(only, "patchedstatus")).isNull();
        events.add("MODIFIED " + named.getFirst());
        return;
      }
      JsonObject patched = patch(one + "/status", "patchedstatus", ",'status':{" + status + "}");
      assertThat(patched.object("status")).isNotNull();
      assertThat(api.get(one + "/status")).isEqualTo(patched);
      patched.ensureObject("metadata").ensureObject("annotations").put("updatedstatus", "true");
      JsonObject updated = client.put(one + "/status", patched).ok();
      assertThat(ApiFixture.annotation(updated, "updatedstatus")).isEqualTo("true");
      assertThat(updated.get("status")).isEqualTo(patched.get("status"));
      events.add("MODIFIED " + named.getFirst());
    }
  }
}
