package kontiki.node.gateway.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Comparator;
import java.util.Objects;
import kontiki.orchestrator.client.Store;

/** Orders objects by creation time. The oldest object wins a conflict. */
public final class CreationOrder {
  public static final Comparator<HasMetadata> OLDEST_FIRST =
      Comparator.comparing(CreationOrder::created)
          .thenComparing((HasMetadata one) -> Store.key(one));

  private CreationOrder() {}

  /** Returns the creation time as a string that sorts chronologically. */
  public static String created(HasMetadata object) {
    return Objects.requireNonNullElse(object.getMetadata().getCreationTimestamp(), "");
  }
}
