package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.Objects;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The strategy for DaemonSets, which count the changes of their pod template in an annotation. A
 * DaemonSet stored without the annotation gets it when its template next changes.
 */
final class DaemonSetStrategy implements ResourceStrategy {
  private static final String TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";
  private static final Pattern COUNT = Pattern.compile("[0-9]{1,18}");

  @Override
  public boolean hasGeneration() {
    return true;
  }

  @Override
  public void prepareForCreate(JsonObject set, Instant now) {
    setTemplateGeneration(set, Math.max(1, templateGeneration(set)));
  }

  @Override
  public void prepareForUpdate(JsonObject set, JsonObject old) {
    boolean changed = !Objects.equals(set.at("spec", "template"), old.at("spec", "template"));
    setTemplateGeneration(set, templateGeneration(old) + (changed ? 1 : 0));
  }

  @Override
  public void prepareForStatusUpdate(JsonObject set, JsonObject old, Instant now) {
    setTemplateGeneration(set, templateGeneration(old));
  }

  /** Returns zero if the annotation is absent or not a count. */
  private static long templateGeneration(JsonObject set) {
    String text = set.stringAt("metadata", "annotations", TEMPLATE_GENERATION);
    return text != null && COUNT.matcher(text).matches() ? Long.parseLong(text) : 0;
  }

  private static void setTemplateGeneration(JsonObject set, long generation) {
    ObjectMetadataAccessor.of(set)
        .ensureObject("annotations")
        .putOrRemove(TEMPLATE_GENERATION, generation == 0 ? null : Long.toString(generation));
  }
}
