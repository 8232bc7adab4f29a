package kontiki.orchestrator.cli.modify;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import picocli.CommandLine.Command;

/** {@code kontiki ctl label}: sets and removes labels. */
@Command(
    name = "label",
    description = "Set or remove labels.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl label node kn1 disk=ssd",
      "  kontiki ctl label pods -l app=web tier=front --overwrite",
      "  kontiki ctl label namespace shop tenant-"
    })
public final class LabelCommand extends AbstractMetadataCommand {
  LabelCommand() {
    super("labels");
  }

  @Override
  void validate(String key, String value) {
    List<String> errors = Names.labelValue(value);
    if (!errors.isEmpty()) {
      throw new IllegalArgumentException(
          "invalid value of the label \"" + key + "\": " + String.join("; ", errors));
    }
  }

  @Override
  void report(JsonObject object, JsonObject before, JsonObject changes) {
    boolean set = false;
    boolean removed = false;
    for (String key : changes.keys()) {
      Object value = changes.get(key);
      set |= value != null && !value.equals(before.get(key));
      removed |= value == null && before.has(key);
      if (value == null && !before.has(key) && !write.isClientDryRun()) {
        (write.printsObjects() ? err() : out()).println("label \"" + key + "\" not found.");
      }
    }
    String withoutRemoval = set ? "labeled" : "not labeled";
    String withRemoval = set ? "modified" : "unlabeled";
    write.report(object, removed ? withRemoval : withoutRemoval);
  }
}
