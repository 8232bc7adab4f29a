package kontiki.orchestrator.apiserver.admission;

import kontiki.orchestrator.apiserver.admission.AdmissionRequest.Operation;
import kontiki.orchestrator.apiserver.authorization.Attributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.Decision;
import kontiki.orchestrator.apiserver.registry.Call;

/** Requires the create permission for an update or patch that creates the object. */
public final class CreationRights implements AdmissionPlugin {
  private final Authorizer authorizer;

  public CreationRights(Authorizer authorizer) {
    this.authorizer = authorizer;
  }

  @Override
  public String name() {
    return "CreationRights";
  }

  @Override
  public void admit(AdmissionRequest request) {
    Call call = request.call();
    if (request.operation() != Operation.CREATE || !call.options().missing()) {
      return;
    }
    Attributes attributes =
        Attributes.ofResource(
            call.user(),
            "create",
            call.type().group(),
            call.type().plural(),
            call.namespace(),
            call.name());
    Decision decision = authorizer.decide(attributes);
    if (!(decision instanceof Decision.Allow)) {
      String reason = decision.reason().isEmpty() ? "" : ": " + decision.reason();
      throw call.resource().forbidden(call.name(), attributes.refusal() + reason);
    }
  }
}
