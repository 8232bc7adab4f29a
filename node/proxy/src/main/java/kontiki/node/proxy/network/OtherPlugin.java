package kontiki.node.proxy.network;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;

/**
 * A third-party CNI plugin that replaces Kontiki's pod network. Pure.
 *
 * @param programs the plugin binaries, starting with the one that creates the pod's interface
 * @param configuration the configuration in list format
 */
public record OtherPlugin(List<String> programs, String configuration) {
  /**
   * Parses a CNI configuration or configuration list.
   *
   * @throws IllegalArgumentException if it is neither
   * @throws TreeSyntaxException if it is not JSON
   */
  static OtherPlugin of(byte[] text) {
    JsonObject read = Json.parseObject(text);
    boolean isList = !read.objects("plugins").isEmpty();
    List<String> programs = new ArrayList<>();
    for (JsonObject plugin : isList ? read.objects("plugins") : List.of(read)) {
      if (!(plugin.get("type") instanceof String type)) {
        throw new IllegalArgumentException("a plugin in it has no type");
      }
      programs.add(type);
    }
    JsonObject list =
        isList
            ? read
            : JsonObject.of(
                "cniVersion",
                read.get("cniVersion"),
                "name",
                read.get("name"),
                "plugins",
                JsonArray.of(read));
    return new OtherPlugin(List.copyOf(programs), Json.writeText(list));
  }

  /** Returns the type of the main plugin, such as {@code flannel}. */
  public String type() {
    return programs.getFirst();
  }
}
