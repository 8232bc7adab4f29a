package kontiki.orchestrator.apiserver.admission;

import kontiki.orchestrator.apiserver.admission.AdmissionRequest.Operation;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.authorization.AuthorizationDecision;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.registry.ResourceCall;

/** Requires the create permission for an update or patch that creates the object. */
public final class CreateOnUpdateAdmission implements AdmissionPlugin {
  private final Authorizer authorizer;

  public CreateOnUpdateAdmission(Authorizer authorizer) {
    this.authorizer = authorizer;
  }

  @Override
  public void admit(AdmissionRequest request) {
    ResourceCall call = request.call();
    if (request.operation() != Operation.CREATE || !call.options().createOnUpdate()) {
      return;
    }
    AuthorizationAttributes attributes =
        AuthorizationAttributes.ofResource(
            call.user(),
            "create",
            call.type().group(),
            call.type().plural(),
            call.namespace(),
            call.name());
    AuthorizationDecision decision = authorizer.decide(attributes);
    if (!(decision instanceof AuthorizationDecision.Allow)) {
      String reason = decision.reason().isEmpty() ? "" : ": " + decision.reason();
      throw call.forbidden(attributes.forbiddenMessage() + reason);
    }
  }
}
