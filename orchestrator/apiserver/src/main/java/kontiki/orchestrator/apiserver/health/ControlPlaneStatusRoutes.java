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
 * Serves {@code /control-plane/members}, {@code /control-plane/certificates} and {@code
 * /control-plane/unreadable-objects}. They are authorized as non-resource URLs, which only
 * cluster-admin may read by default. Thread-safe.
 */
public final class ControlPlaneStatusRoutes implements RequestDispatcher.PathRoute {
  private static final String MEMBERS = "/control-plane/members";
  private static final String CERTIFICATES = "/control-plane/certificates";
  private static final String UNREADABLE = "/control-plane/unreadable-objects";

  /** Those that expire first are returned. */
  private static final int MAX_CERTIFICATES = 1_000;

  private final DatastoreMemberReader members;
  private final CertificateMetrics certificates;
  private final UnreadableObjectReport unreadable;

  public ControlPlaneStatusRoutes(
      DatastoreMemberReader members,
      CertificateMetrics certificates,
      UnreadableObjectReport unreadable) {
    this.unreadable = unreadable;
    this.members = members;
    this.certificates = certificates;
  }

  @Override
  public boolean serve(ApiRequest request) {
    String path = request.info().path();
    if (!path.equals(MEMBERS) && !path.equals(CERTIFICATES) && !path.equals(UNREADABLE)) {
      return false;
    }
    request.requireVerb("get");
    JsonArray items =
        JsonArray.copyOf(
            switch (path) {
              case MEMBERS -> members.read();
              case CERTIFICATES -> certificates();
              default -> unreadable.items();
            });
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
