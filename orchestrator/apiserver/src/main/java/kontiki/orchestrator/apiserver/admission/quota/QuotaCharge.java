package kontiki.orchestrator.apiserver.admission.quota;

import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.quota.QuotaScopes;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The quota usage of one write. Immutable.
 *
 * @param resource such as {@code pods} or {@code deployments.apps}
 * @param updated the new object
 * @param before the stored object; null for a create
 * @param dryRun whether to check the quota without charging it
 */
record QuotaCharge(
    String resource, ObjectUsage updated, @Nullable ObjectUsage before, boolean dryRun) {
  /** An object, which must not be modified, and its usage. */
  record ObjectUsage(JsonObject object, Amounts amounts) {}

  JsonObject object() {
    return updated.object();
  }

  /**
   * Returns the increase in usage for a quota, or the full usage if the old object was outside the
   * quota's scopes.
   */
  Amounts amounts(JsonObject quotaSpec) {
    return before != null && QuotaScopes.include(quotaSpec, resource, before.object())
        ? updated.amounts().growthSince(before.amounts())
        : updated.amounts();
  }
}
