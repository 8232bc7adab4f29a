package kontiki.orchestrator.cli.modify;

import kontiki.orchestrator.api.tree.JsonObject;
import picocli.CommandLine.Command;

/** {@code kontiki ctl annotate}: sets and removes annotations. */
@Command(
    name = "annotate",
    description = "Set or remove annotations.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl annotate deployment web 'example.com/owner=Team Shop'",
      "  kontiki ctl annotate ingress shop kontiki.io/allowed-namespaces=search --overwrite",
      "  kontiki ctl annotate deployment web example.com/owner-"
    })
public final class AnnotateCommand extends AbstractMetadataCommand {
  AnnotateCommand() {
    super("annotations");
  }

  @Override
  void validate(String key, String value) {
    // An annotation can have any value.
  }

  @Override
  void report(JsonObject object, JsonObject before, JsonObject changes) {
    write.report(object, "annotated");
  }
}
