package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The strategy for ServiceAccounts: keeps only the name in each reference to a Secret. A reference
 * without a name has no key that a manager could own, so Kubernetes then tracks no managers.
 */
final class ServiceAccountStrategy implements ResourceStrategy {
  @Override
  public void prepareForCreate(JsonObject account, Instant now) {
    keepSecretNames(account);
  }

  @Override
  public void prepareForUpdate(JsonObject account, JsonObject old) {
    keepSecretNames(account);
  }

  private static void keepSecretNames(JsonObject account) {
    for (JsonObject reference : account.objects("secrets")) {
      List.copyOf(reference.keys()).stream()
          .filter(key -> !key.equals("name"))
          .forEach(reference::remove);
      if (reference.isEmpty()) {
        ObjectMetadataAccessor.of(account).remove("managedFields");
      }
    }
  }
}
