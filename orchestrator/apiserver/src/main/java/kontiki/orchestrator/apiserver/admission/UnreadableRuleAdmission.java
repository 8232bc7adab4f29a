package kontiki.orchestrator.apiserver.admission;

import java.util.Set;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.storage.UnreadableValue;

/**
 * Refuses the writes that a webhook configuration, policy, binding, ResourceQuota or LimitRange
 * could forbid, if it cannot be read and the cache has no earlier version of it. Otherwise a
 * missing encryption key would turn such a rule off. Thread-safe.
 *
 * @param rules the resource that holds the rules. If it is namespaced, they apply to their own
 *     namespace, and not to deletions or subresources.
 */
public record UnreadableRuleAdmission(StoredResource rules) implements AdmissionPlugin {
  /** Leader election, the reviews and the repair of the rules themselves must keep working. */
  private static final Set<String> EXEMPT_GROUPS =
      Set.of(
          "admissionregistration.k8s.io",
          "authentication.k8s.io",
          "authorization.k8s.io",
          "coordination.k8s.io");

  @Override
  public void admit(AdmissionRequest request) {
    if (rules.cache().unreadable().isEmpty() || isExempt(request)) {
      return;
    }
    ResourceCall call = request.call();
    String keySuffix = rules.type().namespaced() ? call.namespace() + "/" : "";
    for (UnreadableValue value : rules.cache().unreadable().under(keySuffix)) {
      if (rules.cache().get(value.key()) == null) {
        throw call.forbidden(
            "admission needs %s, which cannot be read: %s. 'kontiki ctl problems' shows how to delete it"
                .formatted(value.key(), value.reason()));
      }
    }
  }

  private boolean isExempt(AdmissionRequest request) {
    ResourceCall call = request.call();
    boolean isDeletionOrSubresource =
        request.operation() == AdmissionRequest.Operation.DELETE || !call.subresource().isEmpty();
    return EXEMPT_GROUPS.contains(call.type().group())
        || call.user().equals(ApiUserInfo.apiServer())
        || (rules.type().namespaced() && isDeletionOrSubresource);
  }
}
