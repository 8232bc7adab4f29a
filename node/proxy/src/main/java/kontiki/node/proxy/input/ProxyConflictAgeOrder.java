package kontiki.node.proxy.input;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Comparator;
import java.util.Objects;
import kontiki.orchestrator.client.Store;

/** Orders objects by age to resolve conflicts. The order is the same on every node. */
public final class ProxyConflictAgeOrder {
  /** By creation time, then by namespace and name. */
  public static final Comparator<HasMetadata> OLDEST_FIRST =
      Comparator.comparing(ProxyConflictAgeOrder::created)
          .thenComparing((HasMetadata one) -> Store.key(one));

  private ProxyConflictAgeOrder() {}

  /** Returns the creation time as a string that sorts chronologically. */
  public static String created(HasMetadata object) {
    return Objects.requireNonNullElse(object.getMetadata().getCreationTimestamp(), "");
  }
}
