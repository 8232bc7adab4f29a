package kontiki.orchestrator.controllers.resourceclaim;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.UUID;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.controllers.OptionalFields;
import kontiki.orchestrator.objects.device.ResourceClaims;

/** Builds the ResourceClaims that pods get from templates. Pure. */
final class GeneratedClaims {
  private static final String ENTRY_ANNOTATION = "resource.kubernetes.io/pod-claim-name";
  private static final int MAX_PREFIX_LENGTH = 57;
  private static final int SUFFIX_LENGTH = 5;

  private GeneratedClaims() {}

  static boolean isFor(ResourceClaim claim, Pod pod, PodResourceClaim entry) {
    return Owners.isControlledBy(claim, pod)
        && entry.getName().equals(OptionalFields.annotations(claim).get(ENTRY_ANNOTATION));
  }

  /** The suffix is a hash instead of random, so that a retry cannot create a second claim. */
  static String name(Pod pod, PodResourceClaim entry) {
    String podName = pod.getMetadata().getName();
    String prefix = podName + "-" + entry.getName() + "-";
    if (prefix.length() > MAX_PREFIX_LENGTH) {
      prefix =
          shorten(podName, prefix.length()).replaceFirst("\\.$", "")
              + "-"
              + shorten(entry.getName(), prefix.length());
    }
    // The previous name is included, because that claim may still exist with another owner.
    String seed =
        pod.getMetadata().getUid()
            + "/"
            + entry.getName()
            + "/"
            + ResourceClaims.nameOf(pod, entry).orElse("");
    String hash =
        Long.toUnsignedString(
            UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits(),
            Character.MAX_RADIX);
    return prefix + hash.substring(hash.length() - SUFFIX_LENGTH);
  }

  private static String shorten(String part, int totalLength) {
    return part.substring(0, Math.max(1, part.length() * MAX_PREFIX_LENGTH / totalLength));
  }

  static ResourceClaim build(Pod pod, PodResourceClaim entry, ResourceClaimTemplate template) {
    ObjectMeta source =
        Objects.requireNonNullElseGet(template.getSpec().getMetadata(), ObjectMeta::new);
    String name = name(pod, entry);
    ResourceClaim claim = new ResourceClaim();
    claim.setMetadata(
        new ObjectMetaBuilder()
            .withName(name)
            .withGenerateName(name.substring(0, name.length() - SUFFIX_LENGTH))
            .withNamespace(pod.getMetadata().getNamespace())
            .withLabels(source.getLabels())
            .withAnnotations(source.getAnnotations())
            .addToAnnotations(ENTRY_ANNOTATION, entry.getName())
            .withOwnerReferences(Owners.controller(pod))
            .build());
    claim.setSpec(template.getSpec().getSpec());
    return claim;
  }
}
