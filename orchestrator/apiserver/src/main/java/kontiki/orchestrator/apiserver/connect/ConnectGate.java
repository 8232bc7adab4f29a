package kontiki.orchestrator.apiserver.connect;

import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.Admission;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.authorization.Attributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.Decision;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.RequestInfo;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.WriteOptions;
import kontiki.orchestrator.apiserver.status.Failures;

/**
 * Runs the additional checks for an authorized connect request, such as exec or proxy. Thread-safe.
 */
final class ConnectGate {
  private static final WriteOptions OPTIONS =
      new WriteOptions(false, "", WriteOptions.FieldValidation.IGNORE, false, false, false, false);

  private final Admission admission;
  private final Authorizer authorizer;

  ConnectGate(Admission admission, Authorizer authorizer) {
    this.admission = admission;
    this.authorizer = authorizer;
  }

  /**
   * Runs admission with the connect options as the object of a CONNECT operation.
   *
   * @param options may be mutated
   */
  void admit(ApiRequest request, Call call, JsonObject options) {
    if (request.query().has("dryRun")) {
      throw Failures.badRequest("dryRun is not supported");
    }
    Call connect =
        new Call(
            call.user(),
            call.resource(),
            call.type(),
            call.namespace(),
            call.name(),
            call.subresource(),
            OPTIONS,
            call.warnings());
    AdmissionRequest asked =
        new AdmissionRequest(AdmissionRequest.Operation.CONNECT, connect, options, null);
    admission.admit(asked);
    admission.validate(asked);
  }

  /**
   * Requires the create verb. A WebSocket starts with a GET, and read-only users must not be able
   * to run commands through it.
   */
  void requireCreate(ApiRequest request) {
    RequestInfo info = request.info();
    if (info.verb().equals("create")) {
      return;
    }
    Attributes create =
        new Attributes(
            request.user(),
            "create",
            true,
            info.group(),
            info.version(),
            info.resource(),
            info.subresource(),
            info.namespace(),
            info.name(),
            info.path());
    if (!(authorizer.decide(create) instanceof Decision.Allow)) {
      throw Failures.forbidden(info.group(), info.resource(), info.name(), create.refusal());
    }
  }
}
