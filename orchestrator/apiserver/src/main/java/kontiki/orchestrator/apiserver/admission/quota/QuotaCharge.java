package kontiki.orchestrator.apiserver.admission.quota;

import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.quota.QuotaScopes;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The quota usage of one write. Immutable.
 *
 * @param resource such as {@code pods} or {@code deployments.apps}
 * @param now the new object
 * @param before the stored object; null for a create
 * @param dryRun whether to check the quota without charging it
 */
record QuotaCharge(String resource, Taken now, @Nullable Taken before, boolean dryRun) {
  /** An object, which must not be modified, and its usage. */
  record Taken(JsonObject object, Amounts amounts) {}

  JsonObject object() {
    return now.object();
  }

  /**
   * Returns the increase in usage for a quota, or the full usage if the old object was outside the
   * quota's scopes.
   */
  Amounts amounts(JsonObject quotaSpec) {
    return before != null && QuotaScopes.include(quotaSpec, resource, before.object())
        ? now.amounts().growthSince(before.amounts())
        : now.amounts();
  }
}
