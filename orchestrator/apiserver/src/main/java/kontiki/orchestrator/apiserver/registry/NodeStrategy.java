package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import kontiki.orchestrator.api.tree.JsonObject;

/** The strategy for Nodes: drops the fields of dynamic kubelet configuration, a removed feature. */
final class NodeStrategy implements ResourceStrategy {
  @Override
  public void prepareForCreate(JsonObject node, Instant now) {
    dropKubeletConfig(node);
  }

  @Override
  public void prepareForUpdate(JsonObject node, JsonObject old) {
    dropKubeletConfig(node);
  }

  @Override
  public void prepareForStatusUpdate(JsonObject node, JsonObject old, Instant now) {
    dropKubeletConfig(node);
  }

  private static void dropKubeletConfig(JsonObject node) {
    node.ensureObject("spec").remove("configSource");
    node.ensureObject("status").remove("config");
  }
}
