package kontiki.orchestrator.apiserver.admission;

import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.authorization.AuthorizationDecision;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.RestoredObjects;

/**
 * Requires the verb {@code restore} on all namespaces for the write of a {@linkplain
 * RestoredObjects restored object}, which can set fields that the client could not otherwise write.
 */
public final class RestoreAdmission implements AdmissionPlugin {
  private final Authorizer authorizer;

  public RestoreAdmission(Authorizer authorizer) {
    this.authorizer = authorizer;
  }

  @Override
  public void admit(AdmissionRequest request) {
    JsonObject object = request.object();
    if (object == null || !RestoredObjects.isMarked(object)) {
      return;
    }
    ResourceCall call = request.call();
    AuthorizationAttributes attributes =
        AuthorizationAttributes.ofResource(call.user(), "restore", "", "namespaces", "", "");
    if (!(authorizer.decide(attributes) instanceof AuthorizationDecision.Allow)) {
      throw call.forbidden(
          "remove the annotation %s, which is for restores: %s"
              .formatted(RestoredObjects.MARK, attributes.forbiddenMessage()));
    }
  }
}
