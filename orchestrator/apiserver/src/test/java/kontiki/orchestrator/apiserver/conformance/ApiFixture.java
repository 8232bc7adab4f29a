package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.KubectlRunner;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.pki.ca.CertificateSet;

/** Gives one test admin access to the API server and its own namespace. */
record ApiFixture(
    TestApiServer server, Storage storage, TestClient client, Path directory, String namespace) {
  /**
   * Returns the path of a resource, such as {@code apps/v1/deployments}, in the test's namespace.
   */
  String namespacedPath(String resource) {
    int plural = resource.lastIndexOf('/');
    return root(resource.substring(0, plural))
        + "/namespaces/"
        + namespace
        + resource.substring(plural);
  }

  /**
   * Returns the cluster-wide path of a resource, such as {@code storage.k8s.io/v1/storageclasses}.
   */
  static String clusterPath(String resource) {
    int plural = resource.lastIndexOf('/');
    return root(resource.substring(0, plural)) + resource.substring(plural);
  }

  static String root(String groupVersion) {
    return (groupVersion.contains("/") ? "/apis/" : "/api/") + groupVersion;
  }

  /**
   * @param fields the object's fields, as JSON with single quotes
   */
  JsonObject create(String path, String fields) throws IOException, InterruptedException {
    return client.post(path, "{" + fields + "}").ok();
  }

  JsonObject get(String path) throws IOException, InterruptedException {
    return client.get(path).ok();
  }

  /** Returns the names of the objects listed at a path. */
  List<String> names(String path) throws IOException, InterruptedException {
    return get(path).objects("items").stream().map(ApiFixture::name).toList();
  }

  /** Creates three objects, two of them labelled, and deletes those two by label selector. */
  void assertDeleteCollection(String resource, String fields)
      throws IOException, InterruptedException {
    String path = namespacedPath(resource);
    for (String name : List.of("a", "b", "c")) {
      String label = name.equals("b") ? "other" : "this";
      create(
          path, "'metadata':{'name':'%s','labels':{'set':'%s'}},%s".formatted(name, label, fields));
    }
    String selected = path + "?labelSelector=set%3Dthis";
    assertThat(names(selected)).containsExactly("a", "c");
    client.delete(selected).ok();
    assertThat(names(path)).doesNotContain("a", "c").contains("b");
  }

  static String name(JsonObject object) {
    return object.stringAt("metadata", "name");
  }

  static String version(JsonObject object) {
    return object.stringAt("metadata", "resourceVersion");
  }

  static String annotation(JsonObject object, String key) {
    return object.stringAt("metadata", "annotations", key);
  }

  /** Returns the newest installed kubectl, set to the test's namespace. */
  KubectlRunner kubectl() throws IOException {
    Path admin = server.kubeconfig(CertificateSet.API_SERVER, "admin");
    return new KubectlRunner(KubectlRunner.all().getLast(), admin, directory, namespace);
  }
}
