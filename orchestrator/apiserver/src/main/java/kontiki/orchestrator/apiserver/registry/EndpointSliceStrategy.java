package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;

/** The strategy for EndpointSlices: drops deprecatedTopology, which is read-only in v1. */
final class EndpointSliceStrategy implements ResourceStrategy {
  @Override
  public void prepareForCreate(JsonObject slice, Instant now) {
    dropTopology(slice);
  }

  @Override
  public void prepareForUpdate(JsonObject slice, JsonObject old) {
    if (!Objects.equals(slice.get("endpoints"), old.get("endpoints"))) {
      dropTopology(slice);
    }
  }

  private static void dropTopology(JsonObject slice) {
    slice.objects("endpoints").forEach(endpoint -> endpoint.remove("deprecatedTopology"));
  }

  @Override
  public boolean hasGeneration() {
    return true;
  }

  @Override
  public List<String> generationMetadata() {
    return List.of("labels");
  }
}
