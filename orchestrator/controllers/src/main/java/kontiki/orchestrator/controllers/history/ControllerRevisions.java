package kontiki.orchestrator.controllers.history;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Owners;

/** Builds and reads ControllerRevisions, which store a patch to restore a pod template. Pure. */
public final class ControllerRevisions {
  /** The label that identifies the template of a pod or revision. */
  public static final String HASH = "controller-revision-hash";

  private static final String PATCH = "$patch";
  private static final String HASH_ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
  private static final int FNV_PRIME = 0x01000193;
  private static final int FNV_OFFSET = 0x811c9dc5;

  private ControllerRevisions() {}

  /** Returns the patch that a revision stores. */
  static Map<String, Object> data(PodTemplateSpec template) {
    Map<String, Object> body = new LinkedHashMap<>(Json.map(template));
    body.put(PATCH, "replace");
    return Map.of("spec", Map.of("template", body));
  }

  /** Finds a template's revision by hash, since the API server may normalize the stored copy. */
  public static Optional<ControllerRevision> find(
      PodTemplateSpec template, List<ControllerRevision> revisions) {
    String wanted = hash(Json.text(template));
    return revisions.stream()
        .filter(revision -> wanted.equals(hashOf(revision)))
        .max(Comparator.comparing(ControllerRevision::getRevision));
  }

  /** Returns the next revision number. */
  public static long next(List<ControllerRevision> revisions) {
    return revisions.stream().mapToLong(ControllerRevision::getRevision).max().orElse(0) + 1;
  }

  /** Builds a revision of the owner's template. */
  public static ControllerRevision build(
      HasMetadata owner, PodTemplateSpec template, Map<String, String> labels, long number) {
    String hash = hash(Json.text(template));
    Map<String, String> all = new LinkedHashMap<>(labels);
    all.put(HASH, hash);
    return new ControllerRevisionBuilder()
        .withNewMetadata()
        .withName(owner.getMetadata().getName() + "-" + hash)
        .withNamespace(owner.getMetadata().getNamespace())
        .withLabels(all)
        .withAnnotations(owner.getMetadata().getAnnotations())
        .withOwnerReferences(Owners.controller(owner))
        .endMetadata()
        .withData(data(template))
        .withRevision(number)
        .build();
  }

  /** Returns the template stored in a revision. */
  public static PodTemplateSpec template(ControllerRevision revision) {
    if (Json.map(revision.getData()).get("spec") instanceof Map<?, ?> spec
        && spec.get("template") instanceof Map<?, ?> template) {
      Map<Object, Object> body = new LinkedHashMap<>(template);
      body.remove(PATCH);
      return Json.read(Json.write(body), PodTemplateSpec.class);
    }
    throw new IllegalArgumentException(
        "revision " + revision.getMetadata().getName() + " contains no pod template");
  }

  /** Returns the hash label of a revision or pod, or an empty string. */
  public static String hashOf(HasMetadata revision) {
    return LabelSelectors.labels(revision).getOrDefault(HASH, "");
  }

  /** Returns the oldest unused revisions beyond the limit. */
  public static List<ControllerRevision> surplus(
      List<ControllerRevision> revisions, Set<String> hashesInUse, int limit) {
    List<ControllerRevision> unusedRevisions = new ArrayList<>();
    for (ControllerRevision revision : revisions) {
      if (!hashesInUse.contains(hashOf(revision))) {
        unusedRevisions.add(revision);
      }
    }
    unusedRevisions.sort(Comparator.comparing(ControllerRevision::getRevision));
    return List.copyOf(unusedRevisions.subList(0, Math.max(0, unusedRevisions.size() - limit)));
  }

  /** Returns the FNV-1a hash of a text, encoded without vowels as in Kubernetes. */
  public static String hash(String text) {
    int hash = FNV_OFFSET;
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      hash = (hash ^ (b & 0xff)) * FNV_PRIME;
    }
    StringBuilder out = new StringBuilder();
    for (char digit : Integer.toUnsignedString(hash).toCharArray()) {
      out.append(HASH_ALPHABET.charAt(digit % HASH_ALPHABET.length()));
    }
    return out.toString();
  }
}
