package kontiki.node.proxy.network;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;

/**
 * A third-party CNI plugin with a configuration file of its own. Pure.
 *
 * @param binaries the plugin binaries, starting with the one that creates the pod's interface
 * @param configuration the configuration in list format
 */
public record ExternalCniPlugin(List<String> binaries, String configuration) {
  /**
   * Parses a CNI configuration or configuration list.
   *
   * @throws IllegalArgumentException if it is neither
   * @throws TreeSyntaxException if it is not JSON
   */
  static ExternalCniPlugin of(byte[] text) {
    JsonObject config = Json.parseObject(text);
    boolean isList = !config.objects("plugins").isEmpty();
    List<String> binaries = new ArrayList<>();
    for (JsonObject plugin : isList ? config.objects("plugins") : List.of(config)) {
      if (!(plugin.get("type") instanceof String type)) {
        throw new IllegalArgumentException("a plugin in it has no type");
      }
      binaries.add(type);
    }
    JsonObject list =
        isList
            ? config
            : JsonObject.of(
                "cniVersion",
                config.get("cniVersion"),
                "name",
                config.get("name"),
                "plugins",
                JsonArray.of(config));
    return new ExternalCniPlugin(List.copyOf(binaries), Json.writeText(list));
  }

  /**
   * Returns false if the plugin still connects pods to the built-in network, because its
   * configuration contains that network's or names its file, as that of Multus does.
   */
  public boolean replacesPodNetwork() {
    return !configuration.contains("\"name\":\"" + CniConfiguration.NETWORK_NAME + "\"")
        && !configuration.contains(CniConfigFiles.STANDARD_NAME);
  }

  /** Returns the type of the main plugin, such as {@code flannel}. */
  public String type() {
    return binaries.getFirst();
  }
}
