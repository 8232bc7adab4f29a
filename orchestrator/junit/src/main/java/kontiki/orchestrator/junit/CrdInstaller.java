package kontiki.orchestrator.junit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import kontiki.base.time.Poller;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.client.ApiException;

/** Applies CRDs and waits until they are served. Thread-safe. */
record CrdInstaller(AdminClient client) {
  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/";

  /** Installs the CRDs in files and directories, and skips objects of other kinds. */
  void install(List<Path> paths) throws IOException, InterruptedException {
    for (Path path : paths) {
      List<JsonObject> crds =
          ManifestReader.read(List.of(path.toAbsolutePath().toString()), false).stream()
              .filter(object -> object.string("kind", "").equals("CustomResourceDefinition"))
              .toList();
      if (crds.isEmpty()) {
        throw new IllegalArgumentException(path + " contains no CustomResourceDefinition");
      }
      for (JsonObject crd : crds) {
        apply(path, crd);
      }
      for (JsonObject crd : crds) {
        awaitServed(ManifestReader.name(crd));
      }
    }
  }

  private void apply(Path path, JsonObject crd) {
    try {
      client.apply(CRDS + ManifestReader.name(crd), crd);
    } catch (ApiException e) {
      throw new IllegalArgumentException(
          "cannot install a CRD from " + path + ": " + e.getMessage(), e);
    }
  }

  private void awaitServed(String name) throws InterruptedException {
    if (!Poller.until(RunningCluster.TIMEOUT, () -> isServed(client.get(CRDS + name)))) {
      throw new IllegalStateException(
          "the CRD " + name + " is not established: " + client.get(CRDS + name).get("status"));
    }
  }

  private boolean isServed(JsonObject crd) {
    JsonObject spec = crd.ensureObject("spec");
    String group = "/apis/" + spec.string("group", "") + "/";
    String list = "/" + spec.stringAt("names", "plural") + "?limit=1";
    return crd.ensureObject("status").objects("conditions").stream()
            .anyMatch(CrdInstaller::isEstablished)
        && spec.objects("versions").stream()
            .filter(version -> version.bool("served"))
            .allMatch(
                version -> client.find(group + version.string("name", "") + list).isPresent());
  }

  private static boolean isEstablished(JsonObject condition) {
    return condition.string("type", "").equals("Established")
        && condition.string("status", "").equals("True");
  }
}
