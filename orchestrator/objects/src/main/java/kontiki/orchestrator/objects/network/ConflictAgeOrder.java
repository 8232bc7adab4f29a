package kontiki.orchestrator.objects.network;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Comparator;
import java.util.Objects;
import kontiki.base.Internal;
import kontiki.orchestrator.client.Store;

/** Orders objects by age to resolve conflicts. The order is the same on every node. */
@Internal
public final class ConflictAgeOrder {
  /** By creation time, then by namespace and name. */
  public static final Comparator<HasMetadata> OLDEST_FIRST =
      Comparator.comparing(ConflictAgeOrder::created)
          .thenComparing((HasMetadata one) -> Store.key(one));

  private ConflictAgeOrder() {}

  /** Returns the creation time as a string that sorts chronologically. */
  public static String created(HasMetadata object) {
    return Objects.requireNonNullElse(object.getMetadata().getCreationTimestamp(), "");
  }
}
