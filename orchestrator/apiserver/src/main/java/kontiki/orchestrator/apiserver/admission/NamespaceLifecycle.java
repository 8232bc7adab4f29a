package kontiki.orchestrator.apiserver.admission;

import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;

/**
 * Rejects creates in a namespace that does not exist or is terminating, and prevents deletion of
 * the system namespaces.
 */
public final class NamespaceLifecycle implements AdmissionPlugin {
  private static final Set<String> IMMORTAL = Set.of("default", "kube-system", "kube-public");

  private final AdmissionObjectLookup namespaces;

  public NamespaceLifecycle(AdmissionObjectLookup namespaces) {
    this.namespaces = namespaces;
  }

  @Override
  public void admit(AdmissionRequest request) {
    ResourceCall call = request.call();
    if (request.operation() != AdmissionRequest.Operation.CREATE
        || call.namespace().isEmpty()
        || !call.type().namespaced()
        || call.type().kind().endsWith("AccessReview")) {
      return;
    }
    JsonObject namespace = namespaces.find("", call.namespace());
    if (namespace == null) {
      throw ApiErrors.notFound("", "namespaces", call.namespace());
    }
    if (namespace.at("metadata", "deletionTimestamp") != null) {
      throw terminating(call);
    }
  }

  private static StatusException terminating(ResourceCall call) {
    StatusException forbidden =
        ApiErrors.forbidden(
            call.type().group(),
            call.type().plural(),
            call.name(),
            "unable to create new content in namespace "
                + call.namespace()
                + " because it is being terminated");
    JsonObject cause =
        JsonObject.of(
            "reason", "NamespaceTerminating",
            "message", "namespace " + call.namespace() + " is being terminated",
            "field", "metadata.namespace");
    return new StatusException(
        forbidden.code(),
        forbidden.reason(),
        forbidden.text(),
        forbidden.details().put("causes", JsonArray.of(cause)));
  }

  @Override
  public void validate(AdmissionRequest request) {
    if (request.operation() == AdmissionRequest.Operation.DELETE
        && request.isMainResource("", "namespaces")
        && IMMORTAL.contains(request.call().name())) {
      throw request.call().forbidden("this namespace may not be deleted");
    }
  }
}
