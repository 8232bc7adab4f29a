package kontiki.node.proxy.network;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;

/**
 * A CNI plugin that people have installed in the place of Kontiki's network. Pure.
 *
 * @param programs those that it names, the one that makes the pod's link first
 * @param configuration as a list of plugins
 */
public record OtherPlugin(List<String> programs, String configuration) {
  /**
   * Reads a configuration, or a list of some.
   *
   * @throws IllegalArgumentException if it is none
   * @throws TreeSyntaxException if it is no JSON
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

  /** Such as {@code flannel}. */
  public String type() {
    return programs.getFirst();
  }
}
