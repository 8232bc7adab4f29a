package kontiki.orchestrator.federation.agent;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.ManifestId;
import kontiki.orchestrator.federation.api.Work;
import kontiki.orchestrator.federation.api.WorkHealth;

/**
 * The results of a Work's Jobs, stored in its AppliedWork, so that a finished Job is not created
 * again after its TTL or a user has deleted it. Not thread-safe.
 */
record FinishedJobs(WorkInventory inventory) {
  static final String TTL = "ttlSecondsAfterFinished";

  private static final String ANNOTATION = FederationNames.GROUP + "/finished-jobs";

  /** A change to one of these fields does not make it another run. */
  private static final List<String> MUTABLE_FIELDS =
      List.of(TTL, "activeDeadlineSeconds", "backoffLimit", "parallelism", "suspend");

  /** Returns the result of the Job with this spec. Forgets a result of another spec. */
  Optional<WorkHealth> result(JsonObject manifest) {
    JsonObject results = read();
    String key = ManifestId.of(manifest).toString();
    JsonObject result = results.objectOrEmpty(key);
    if (!hash(manifest).equals(result.string("spec"))) {
      results.remove(key);
      write(results);
      return Optional.empty();
    }
    return Optional.of(
        result.bool("succeeded")
            ? WorkHealth.HEALTHY
            : WorkHealth.failed(
                "the Job failed and was deleted; change its template to run it again"));
  }

  void add(JsonObject manifest, boolean succeeded) {
    write(
        read()
            .put(
                ManifestId.of(manifest).toString(),
                JsonObject.of("spec", hash(manifest), "succeeded", succeeded)));
  }

  /** Forgets the Jobs that have left the inventory, so that they run if they are added again. */
  void prune() {
    JsonObject results = read();
    JsonObject kept = new JsonObject();
    inventory.identifiers().keySet().stream()
        .map(ManifestId::toString)
        .filter(results::has)
        .forEach(key -> kept.put(key, results.get(key)));
    write(kept);
  }

  private static String hash(JsonObject manifest) {
    JsonObject spec = manifest.objectOrEmpty("spec").deepCopy();
    MUTABLE_FIELDS.forEach(spec::remove);
    return Work.hash(List.of(spec));
  }

  private JsonObject read() {
    String text = inventory.annotation(ANNOTATION);
    return text.isEmpty()
        ? new JsonObject()
        : Json.parseObject(text.getBytes(StandardCharsets.UTF_8));
  }

  private void write(JsonObject results) {
    if (!Json.equal(results, read())) {
      inventory.annotate(ANNOTATION, new String(Json.write(results), StandardCharsets.UTF_8));
    }
  }
}
