package kontiki.orchestrator.apiserver.admission;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.RouteReferenceAuthorizer;
import kontiki.orchestrator.apiserver.registry.ResourceCall;

/**
 * The gateway may create an IngressClass, and a write of an Ingress's status can change its
 * annotations. This keeps it from naming a Secret in either, which {@link RouteReferenceAuthorizer}
 * would then let it read.
 */
public record RouteSecretAdmission(Authorizer authorizer) implements AdmissionPlugin {
  private static final String GROUP = "networking.k8s.io";

  @Override
  public void validate(AdmissionRequest request) {
    ResourceCall call = request.call();
    JsonObject object = request.object();
    JsonObject old = request.old();
    boolean isGuarded =
        old == null
            ? request.isForResource(GROUP, "ingressclasses")
            : request.isForResource(GROUP, "ingresses") && !call.subresource().isEmpty();
    if (!isGuarded || object == null) {
      return;
    }
    List<String> before = old == null ? List.of() : RouteReferenceAuthorizer.annotatedSecrets(old);
    AuthorizationAttributes attributes =
        AuthorizationAttributes.ofResource(
            call.user(), "patch", GROUP, call.type().plural(), call.namespace(), call.name());
    if (!before.containsAll(RouteReferenceAuthorizer.annotatedSecrets(object))
        && !authorizer.allows(attributes)) {
      throw call.forbidden(
          "adding an annotation that names a Secret needs the verb patch: "
              + attributes.forbiddenMessage());
    }
  }
}
