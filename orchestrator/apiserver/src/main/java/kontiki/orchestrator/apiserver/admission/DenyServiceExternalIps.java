package kontiki.orchestrator.apiserver.admission;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Rejects new addresses in a Service's {@code externalIPs}. Existing ones may stay or be removed.
 */
public final class DenyServiceExternalIps implements AdmissionPlugin {
  @Override
  public void validate(AdmissionRequest request) {
    if (request.isMainResource("", "services")
        && !externalIps(request.old()).containsAll(externalIps(request.object()))) {
      throw request.call().forbidden("Use of external IPs is denied by admission control");
    }
  }

  private static List<String> externalIps(@Nullable JsonObject service) {
    return service == null ? List.of() : service.objectOrEmpty("spec").strings("externalIPs");
  }
}
