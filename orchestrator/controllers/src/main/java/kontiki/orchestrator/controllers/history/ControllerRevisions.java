package kontiki.orchestrator.controllers.history;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.controllers.pod.CanonicalTemplates;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** Builds and reads ControllerRevisions, which store a patch to restore a pod template. Pure. */
public final class ControllerRevisions {
  /** The label that identifies the template of a pod, or of a revision of a DaemonSet. */
  public static final String HASH = "controller-revision-hash";

  /** The hash label of a StatefulSet's revisions. */
  private static final String STATEFUL_SET_HASH = "controller.kubernetes.io/hash";

  private static final String HASH_ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
  private static final int FNV_PRIME = 0x01000193;
  private static final int FNV_OFFSET = 0x811c9dc5;

  private ControllerRevisions() {}

  /** Returns the newest revision that stores the template. */
  static Optional<ControllerRevision> find(
      PodTemplateSpec template, List<ControllerRevision> revisions) {
    return revisions.stream()
        .sorted(Comparator.comparing(ControllerRevision::getRevision).reversed())
        .filter(revision -> stores(revision, template))
        .findFirst();
  }

  /**
   * Returns whether a revision stores an equivalent template. Hashes are not compared, because they
   * depend on the controller manager that wrote the revision.
   */
  public static boolean stores(ControllerRevision revision, PodTemplateSpec template) {
    try {
      return CanonicalTemplates.equivalent(template(revision), template);
    } catch (IllegalArgumentException | TypeMismatchException malformed) {
      return false; // The API server does not validate the data.
    }
  }

  /** Returns whether kube-controller-manager would write the same data for this template. */
  static boolean isCanonical(ControllerRevision revision, PodTemplateSpec template) {
    return RevisionData.withGoEscapes(Json.write(revision.getData()))
        .equals(RevisionData.of(template));
  }

  /** Returns the next revision number. */
  public static long next(List<ControllerRevision> revisions) {
    return revisions.stream().mapToLong(ControllerRevision::getRevision).max().orElse(0) + 1;
  }

  /** Builds a revision of the owner's template, named after the hash. */
  public static ControllerRevision build(
      HasMetadata owner, PodTemplateSpec template, String hash, long number) {
    Map<String, String> labels = new LinkedHashMap<>(LabelSelectors.labels(template.getMetadata()));
    labels.put(owner instanceof StatefulSet ? STATEFUL_SET_HASH : HASH, hash);
    return new ControllerRevisionBuilder()
        .withNewMetadata()
        .withName(owner.getMetadata().getName() + "-" + hash)
        .withNamespace(owner.getMetadata().getNamespace())
        .withLabels(labels)
        .withAnnotations(owner.getMetadata().getAnnotations())
        .withOwnerReferences(Owners.controller(owner))
        .endMetadata()
        .withData(new RawValue(RevisionData.of(template)))
        .withRevision(number)
        .build();
  }

  /** Returns the template stored in a revision. */
  public static PodTemplateSpec template(ControllerRevision revision) {
    if (Json.tree(Json.write(revision.getData())).path("spec").path("template")
        instanceof ObjectNode template) {
      template.remove(RevisionData.PATCH);
      return Json.read(Json.write(template), PodTemplateSpec.class);
    }
    throw new IllegalArgumentException(
        "revision " + revision.getMetadata().getName() + " contains no pod template");
  }

  /** Returns the hash label of a revision or pod, or an empty string. */
  public static String hashOf(HasMetadata revision) {
    return LabelSelectors.labels(revision).getOrDefault(HASH, "");
  }

  /**
   * Returns the FNV-1a hash of a template, encoded without vowels as in Kubernetes. The value
   * differs from Kubernetes', which no controller relies on.
   *
   * @param collisions how many names were taken by other templates; null for none
   */
  public static String hash(PodTemplateSpec template, @Nullable Integer collisions) {
    String text = Json.text(template) + (collisions == null ? "" : "#" + collisions);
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
