package kontiki.orchestrator.apiserver.admission;

import java.util.Objects;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.PodReferences;
import org.jspecify.annotations.Nullable;

/**
 * Finds the service account token audiences that the CSI drivers of a pod's volumes request. They
 * are listed in the CSIDriver objects, not in the pod.
 */
public record CsiTokenAudiences(
    AdmissionObjectLookup claims, AdmissionObjectLookup volumes, AdmissionObjectLookup drivers) {
  boolean includes(JsonObject pod, String audience) {
    String namespace = Objects.toString(pod.stringAt("metadata", "namespace"), "");
    Stream<String> inline =
        pod.ensureObject("spec").objects("volumes").stream()
            .map(volume -> volume.stringAt("csi", "driver"));
    Stream<String> fromPvcs =
        PodReferences.pvcNames(pod).stream().map(claim -> driver(claims.find(namespace, claim)));
    return Stream.concat(inline, fromPvcs)
        .filter(Objects::nonNull)
        .anyMatch(driver -> requestsAudience(drivers.find("", driver), audience));
  }

  private @Nullable String driver(@Nullable JsonObject claim) {
    String name = claim == null ? null : claim.stringAt("spec", "volumeName");
    JsonObject volume = name == null || name.isEmpty() ? null : volumes.find("", name);
    return volume == null ? null : volume.stringAt("spec", "csi", "driver");
  }

  private static boolean requestsAudience(@Nullable JsonObject driver, String audience) {
    return driver != null
        && driver.ensureObject("spec").objects("tokenRequests").stream()
            .anyMatch(request -> request.string("audience", "").equals(audience));
  }
}
