package kontiki.integration.tenants;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.TestClient.Response;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;

/** A real API server on loopback that shows whether it accepts an object, and in what form. */
final class AdmissionTestServer implements AutoCloseable {
  private final TestApiServer server;
  private final TestClient client;
  private final Map<String, String> customPlurals = new HashMap<>();

  AdmissionTestServer(Path directory, String... namespaces)
      throws IOException, InterruptedException {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    client = new TestClient(server);
    for (String name : namespaces) {
      client.post("/api/v1/namespaces", "{'metadata':{'name':'" + name + "'}}").ok();
      String accounts = "/api/v1/namespaces/" + name + "/serviceaccounts";
      client.post(accounts, "{'metadata':{'name':'default'}}").ok();
    }
  }

  static List<JsonObject> parse(String yaml) {
    return Yaml.parseAll(yaml.getBytes(UTF_8), JsonLimits.REQUEST).stream()
        .filter(Objects::nonNull)
        .map(JsonObject.class::cast)
        .toList();
  }

  /** Stores an object. For a CRD, waits until its kind is served. */
  JsonObject create(JsonObject object) throws IOException, InterruptedException {
    JsonObject created = post(object, "").ok();
    if (object.string("kind").equals("CustomResourceDefinition")) {
      customPlurals.put(
          object.stringAt("spec", "names", "kind"), object.stringAt("spec", "names", "plural"));
      client.await(
          path(object) + "?fieldSelector=metadata.name%3D" + object.stringAt("metadata", "name"),
          event -> event.toString().contains("\"InitialNamesAccepted\""));
    }
    return created;
  }

  /** Returns the response to creating an object, without keeping the object. */
  Response tryCreate(JsonObject object) throws IOException, InterruptedException {
    if (!object.string("kind").equals("Service")) {
      return post(object, "?dryRun=All");
    }
    // As in Kubernetes, a dry run does not check that a ClusterIP or a node port is free.
    Response response = post(object, "");
    if (response.code() == 201) {
      client.delete(path(object) + "/" + object.stringAt("metadata", "name")).ok();
    }
    return response;
  }

  private Response post(JsonObject object, String query) throws IOException, InterruptedException {
    return client.send("POST", path(object) + query, "application/json", object.toString());
  }

  private String path(JsonObject object) {
    String namespace = object.stringAt("metadata", "namespace");
    ResourceType type =
        ResourceCatalog.builtin().byKind(object.string("apiVersion"), object.string("kind"));
    return type != null
        ? type.path(namespace)
        : "/apis/%s/%s%s"
            .formatted(
                object.string("apiVersion"),
                namespace == null ? "" : "namespaces/" + namespace + "/",
                customPlurals.get(object.string("kind")));
  }

  @Override
  public void close() {
    client.close();
    server.close();
  }
}
