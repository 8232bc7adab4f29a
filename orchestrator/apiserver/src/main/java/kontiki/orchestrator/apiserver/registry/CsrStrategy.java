package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;

/**
 * The strategy for CertificateSigningRequests. The server records the requesting user, because
 * approval depends on it, and a signer's status update cannot approve or deny a request.
 */
final class CsrStrategy implements ResourceStrategy {
  private static final List<String> DECISIONS = List.of("Approved", "Denied");

  @Override
  public void recordCreator(JsonObject request, ApiUserInfo user) {
    JsonObject spec = request.ensureObject("spec");
    spec.put("username", user.name());
    spec.put("uid", user.uid());
    spec.put("groups", JsonArray.copyOf(user.groups()));
    spec.put("extra", user.extraJson());
  }

  @Override
  public void prepareForUpdate(JsonObject request, JsonObject old) {
    request.put("spec", JsonObject.deepCopyOf(old.get("spec")));
  }

  @Override
  public void prepareForStatusUpdate(JsonObject request, JsonObject old, Instant now) {
    JsonArray conditions = new JsonArray();
    for (JsonObject each : old.ensureObject("status").objects("conditions")) {
      if (isDecision(each)) {
        conditions.append(each);
      }
    }
    JsonObject status = request.ensureObject("status");
    status.objects("conditions").stream()
        .filter(each -> !isDecision(each))
        .forEach(conditions::append);
    if (!Objects.equals(status.objects("conditions"), conditions.objects())) {
      status.put("conditions", conditions);
    }
  }

  private static boolean isDecision(JsonObject condition) {
    return DECISIONS.contains(condition.string("type", ""));
  }
}
