package kontiki.bench.api;

import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;

/** Generates the objects that a benchmark writes, each with a payload of {@code size} bytes. */
record BenchObjectFactory(Kind kind, int size, boolean protobuf) {
  /** Assigns each object to one of {@link #PARTS} partitions, which are deleted in parallel. */
  static final String PART_LABEL = "kontiki-bench-part";

  static final int PARTS = 8;

  private static final String TEXT_KEY = "text";
  private static final String STAMP_KEY = "stamp";

  /** The values of {@code --kind}. */
  enum Kind {
    configmap("configmaps"),
    pod("pods");

    final String plural;

    Kind(String plural) {
      this.plural = plural;
    }
  }

  String contentType() {
    return protobuf ? KubernetesProtobuf.MEDIA_TYPE : "application/json";
  }

  /** Returns an object as a request body. The stamp must differ in each version. */
  byte[] encode(String name, long number, String stamp) {
    JsonObject text = JsonObject.of(STAMP_KEY, stamp, TEXT_KEY, "x".repeat(size));
    JsonObject metadata =
        JsonObject.of(
            "name", name, "labels", JsonObject.of(PART_LABEL, Long.toString(number % PARTS)));
    JsonObject object =
        switch (kind) {
          case configmap ->
              JsonObject.of(
                  "kind", "ConfigMap", "apiVersion", "v1", "metadata", metadata, "data", text);
          case pod ->
              JsonObject.of("kind", "Pod", "apiVersion", "v1")
                  .put("metadata", metadata.put("annotations", text))
                  .put("spec", podSpec());
        };
    return protobuf ? KubernetesProtobuf.encode(object) : Json.write(object);
  }

  /** Names a scheduler that does not exist, so that the pod stays pending. */
  private static JsonObject podSpec() {
    JsonObject container = JsonObject.of("name", "main", "image", "kontiki.invalid/never-runs:1");
    return JsonObject.of("schedulerName", "kontiki-bench")
        .put("automountServiceAccountToken", false)
        .put("containers", JsonArray.of(container));
  }
}
