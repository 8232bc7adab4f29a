package kontiki.orchestrator.federation.agent;

import static kontiki.orchestrator.federation.api.ObjectFields.name;
import static kontiki.orchestrator.federation.api.ObjectFields.namespace;
import static kontiki.orchestrator.federation.api.ObjectFields.numericAnnotation;
import static kontiki.orchestrator.federation.api.ObjectFields.putAnnotation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.ManifestId;
import kontiki.orchestrator.federation.api.ObjectFields;
import kontiki.orchestrator.federation.api.Work;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The AppliedWork of one Work: the last update that this cluster accepted, and the objects that a
 * later update may delete. It does not own those objects, so deleting it deletes nothing. Not
 * thread-safe.
 */
final class WorkInventory {
  private static final Logger LOG = LoggerFactory.getLogger(WorkInventory.class);

  private final ClusterClient member;
  private JsonObject appliedWork;

  WorkInventory(ClusterClient member, Work work) {
    this.member = member;
    String name = name(work.json());
    JsonObject spec = JsonObject.of("workName", name, "workNamespace", namespace(work.json()));
    appliedWork =
        member
            .find(ApiKind.APPLIED_WORK, "", name)
            .orElseGet(() ->
                member.save(
                    ApiKind.APPLIED_WORK,
                    ApiKind.APPLIED_WORK.newObject("", name).put("spec", spec)));
  }

  /** Records the Work's latest update, or returns false if this cluster is ahead of the hub. */
  boolean accept(Work work) {
    String accepted = annotation(Work.HISTORY);
    long sequence = numericAnnotation(appliedWork, Work.OVERWRITE);
    String latest = work.history().isEmpty() ? "" : work.history().getFirst();
    if (latest.equals(accepted)) {
      return true;
    }
    if (!work.history().contains(accepted) && !identifiers().isEmpty()) {
      if (work.overwriteSequence() <= sequence) {
        return false;
      }
      // The hub does not know all of these objects, so no user has asked to delete them.
      LOG.info(
          "event=overwritten work={} previousObjects={}",
          name(appliedWork),
          identifiers().keySet());
      replace(List.of());
    }
    putAnnotation(appliedWork, Work.HISTORY, latest);
    putAnnotation(
        appliedWork, Work.OVERWRITE, Long.toString(Math.max(sequence, work.overwriteSequence())));
    appliedWork = member.save(ApiKind.APPLIED_WORK, appliedWork);
    return true;
  }

  String annotation(String key) {
    return ObjectFields.annotation(appliedWork, key);
  }

  void annotate(String key, String value) {
    JsonObject next = appliedWork.deepCopy();
    putAnnotation(next, key, value);
    appliedWork = member.save(ApiKind.APPLIED_WORK, next);
  }

  Map<ManifestId, JsonObject> identifiers() {
    Map<ManifestId, JsonObject> identifiers = new LinkedHashMap<>();
    appliedWork
        .objectOrEmpty("status")
        .objects("appliedResources")
        .forEach(identifier -> identifiers.put(ManifestId.ofIdentifier(identifier), identifier));
    return identifiers;
  }

  void add(List<JsonObject> added) {
    Map<ManifestId, JsonObject> all = identifiers();
    added.forEach(identifier -> all.put(ManifestId.ofIdentifier(identifier), identifier));
    replace(List.copyOf(all.values()));
  }

  void replace(List<JsonObject> identifiers) {
    appliedWork =
        member.updateStatus(
            ApiKind.APPLIED_WORK,
            appliedWork,
            JsonObject.of("appliedResources", JsonArray.copyOf(identifiers)));
  }
}
