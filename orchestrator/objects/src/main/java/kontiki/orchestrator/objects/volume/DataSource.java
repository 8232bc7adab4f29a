package kontiki.orchestrator.objects.volume;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The source from which a new volume is populated.
 *
 * @param group the API group of the kind; empty for the core group
 */
public record DataSource(String group, String kind, String namespace, String name) {
  /** Returns a PVC's {@code dataSourceRef}, or else its {@code dataSource}. */
  public static Optional<DataSource> of(PersistentVolumeClaim claim) {
    String claimNamespace = claim.getMetadata().getNamespace();
    var sourceRef = claim.getSpec().getDataSourceRef();
    if (sourceRef != null) {
      return Optional.of(
          new DataSource(
              orDefault(sourceRef.getApiGroup(), ""),
              sourceRef.getKind(),
              orDefault(sourceRef.getNamespace(), claimNamespace),
              sourceRef.getName()));
    }
    return Optional.ofNullable(claim.getSpec().getDataSource())
        .map(source ->
            new DataSource(
                orDefault(source.getApiGroup(), ""),
                source.getKind(),
                claimNamespace,
                source.getName()));
  }

  /** Returns whether this source is a PVC in the claim's namespace, making the claim a clone. */
  public boolean isPvcInSameNamespace(PersistentVolumeClaim claim) {
    return group.isEmpty()
        && kind.equals("PersistentVolumeClaim")
        && namespace.equals(claim.getMetadata().getNamespace());
  }

  private static String orDefault(@Nullable String text, String otherwise) {
    return text == null || text.isEmpty() ? otherwise : text;
  }
}
