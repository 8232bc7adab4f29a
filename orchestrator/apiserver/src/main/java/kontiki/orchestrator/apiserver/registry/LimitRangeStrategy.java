package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import kontiki.orchestrator.api.tree.JsonObject;

/** The strategy for LimitRanges: one without a name gets a UUID as its name. */
final class LimitRangeStrategy implements ResourceStrategy {
  @Override
  public void prepareForCreate(JsonObject range, Instant now) {
    if (ObjectMetadataAccessor.name(range).isEmpty()) {
      ObjectMetadataAccessor.of(range).put("name", ObjectMetadataAccessor.uid(range));
    }
  }

  @Override
  public boolean createsOnUpdate() {
    return true;
  }
}
