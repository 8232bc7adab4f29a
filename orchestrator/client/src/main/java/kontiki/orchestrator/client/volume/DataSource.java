package kontiki.orchestrator.client.volume;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a new volume is to be filled from.
 *
 * @param group of the kind; empty for the core group
 */
public record DataSource(String group, String kind, String namespace, String name) {
  /** What a claim says in {@code dataSourceRef}, else in {@code dataSource}. */
  public static Optional<DataSource> of(PersistentVolumeClaim claim) {
    String own = claim.getMetadata().getNamespace();
    var wide = claim.getSpec().getDataSourceRef();
    if (wide != null) {
      return Optional.of(
          new DataSource(
              or(wide.getApiGroup(), ""),
              wide.getKind(),
              or(wide.getNamespace(), own),
              wide.getName()));
    }
    return Optional.ofNullable(claim.getSpec().getDataSource())
        .map(near ->
            new DataSource(or(near.getApiGroup(), ""), near.getKind(), own, near.getName()));
  }

  /** Whether it is a claim in the namespace of this one, which is then its clone. */
  public boolean isClaimBeside(PersistentVolumeClaim claim) {
    return group.isEmpty()
        && kind.equals("PersistentVolumeClaim")
        && namespace.equals(claim.getMetadata().getNamespace());
  }

  private static String or(@Nullable String text, String otherwise) {
    return text == null || text.isEmpty() ? otherwise : text;
  }
}
