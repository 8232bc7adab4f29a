package kontiki.orchestrator.cli.modify;

import java.io.IOException;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.output.ObjectPrinter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class of {@code label} and {@code annotate}, which set and remove the entries of a map. */
abstract class AbstractMetadataCommand extends AbstractModifyCommand {
  @Parameters(
      arity = "1..*",
      hideParamSyntax = true,
      paramLabel = "(TYPE NAME... | TYPE/NAME...) (KEY=VALUE | KEY-)...",
      description = "The objects, and the keys to set or, with '-', to remove.")
  private List<String> arguments = List.of();

  @Option(names = "--overwrite", description = "Replace the value of a key that is already set.")
  private boolean overwrite;

  private final String field;

  /** The field of {@code metadata} is {@code labels} or {@code annotations}. */
  AbstractMetadataCommand(String field) {
    this.field = field;
  }

  /** Throws IllegalArgumentException for a value that the map cannot have. */
  abstract void validate(String key, String value);

  /** Prints the result for one object, whose map had these entries before. */
  abstract void report(JsonObject object, JsonObject before, JsonObject changes);

  @Override
  public final Integer call() throws IOException, InterruptedException {
    Arguments given = split(arguments, AbstractModifyCommand::isChange, "pod web tier=front");
    JsonObject changes = parse(given.changes());
    try (CtlApiConnection session = cluster.open()) {
      forEach(select(session, given.objects()), object -> change(session, object, changes));
      return exitCode();
    }
  }

  /** Returns a merge patch of the map. */
  private JsonObject parse(List<String> texts) {
    JsonObject changes = new JsonObject();
    for (String text : texts) {
      String[] parts = text.split("=", 2);
      boolean removes = parts.length == 1;
      String key = removes ? text.substring(0, text.length() - 1) : parts[0];
      if (changes.has(key) && (changes.get(key) == null) != removes) {
        throw usageError("cannot both set and remove \"" + key + "\"");
      }
      if (!removes) {
        validate(key, parts[1]);
      }
      changes.put(key, removes ? null : parts[1]);
    }
    return changes;
  }

  private void change(CtlApiConnection session, CtlFetchedObject object, JsonObject changes) {
    JsonObject before = object.object("metadata", field);
    changes.forEach((key, value) -> {
      // Each rollout has its own cause, so kubectl lets that annotation change.
      boolean mayChange =
          overwrite || (field.equals("annotations") && key.equals("kubernetes.io/change-cause"));
      if (!mayChange && value != null && before.has(key) && !value.equals(before.get(key))) {
        throw new IllegalArgumentException(
            "%s: \"%s\" already has another value; to replace it, add --overwrite"
                .formatted(ObjectPrinter.name(object.json()), key));
      }
    });
    JsonObject patch = JsonObject.of("metadata", JsonObject.of(field, changes));
    report(write.patch(session, object, patch), before, changes);
  }
}
