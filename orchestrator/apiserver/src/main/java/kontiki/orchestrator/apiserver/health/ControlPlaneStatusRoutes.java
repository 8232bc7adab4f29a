package kontiki.orchestrator.apiserver.health;

import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.RequestDispatcher;
import kontiki.orchestrator.apiserver.storage.DatastoreMemberReader;

/**
 * Serves {@code /control-plane/members} and {@code /control-plane/certificates}. They are
 * authorized as non-resource URLs, which only cluster-admin may read by default. Thread-safe.
 */
public final class ControlPlaneStatusRoutes implements RequestDispatcher.PathRoute {
  private static final String MEMBERS = "/control-plane/members";
  private static final String CERTIFICATES = "/control-plane/certificates";

  /** Those that expire first are returned. */
  private static final int MAX_CERTIFICATES = 1_000;

  private final DatastoreMemberReader members;
  private final CertificateMetrics certificates;

  public ControlPlaneStatusRoutes(DatastoreMemberReader members, CertificateMetrics certificates) {
    this.members = members;
    this.certificates = certificates;
  }

  @Override
  public boolean serve(ApiRequest request) {
    String path = request.info().path();
    if (!path.equals(MEMBERS) && !path.equals(CERTIFICATES)) {
      return false;
    }
    request.requireVerb("get");
    JsonArray items = JsonArray.copyOf(path.equals(MEMBERS) ? members.read() : certificates());
    request.respond(200, "application/json", Json.write(JsonObject.of("items", items)));
    return true;
  }

  private List<JsonObject> certificates() {
    return certificates.all().stream()
        .limit(MAX_CERTIFICATES)
        .map(one ->
            JsonObject.of(
                "set",
                one.certificate().set().directory(),
                "name",
                one.certificate().name(),
                "machine",
                one.machine(),
                "expires",
                Timestamps.seconds(one.certificate().notAfter())))
        .toList();
  }
}
