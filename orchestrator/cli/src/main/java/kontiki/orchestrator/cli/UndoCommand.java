package kontiki.orchestrator.cli;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki ctl undo}: restores an object to an earlier revision. */
@Command(
    name = "undo",
    mixinStandardHelpOptions = true,
    description = {
      "Restore an object to an earlier revision, recreating it if it was deleted.",
      "The status is not restored. 'kontiki ctl history' lists the revisions."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki ctl undo deployment/web --to=1234",
      "  kontiki ctl undo deployment/web --to=1234 --dry-run -o json"
    })
final class UndoCommand implements Callable<Integer> {
  /** The metadata fields that the API server sets. */
  private static final List<String> ITS_OWN =
      List.of(
          "creationTimestamp",
          "deletionGracePeriodSeconds",
          "deletionTimestamp",
          "generation",
          "managedFields",
          "resourceVersion",
          "uid");

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Parameters(arity = "1..2", paramLabel = "TYPE/NAME")
  private List<String> words = List.of();

  @Option(
      names = "--to",
      required = true,
      paramLabel = "REVISION",
      description = "The revision to restore, from 'kontiki ctl history'.")
  private long revision;

  @Option(names = "--dry-run", description = "Only show what would change.")
  private boolean dryRun;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "json",
      description = "Print JSON.")
  private @Nullable String output;

  @Override
  public Integer call() throws IOException {
    if (output != null && !output.equals("json")) {
      throw new IllegalArgumentException("--output must be json: " + output);
    }
    try (Session session = cluster.open()) {
      Target target = Target.parse(session.discovery(), words).getFirst();
      Versions versions = new Versions(session, target);
      JsonObject wanted = wanted(versions);
      Optional<JsonObject> present = versions.present();
      String query = dryRun ? "?dryRun=All" : "";
      JsonObject now;
      if (present.isPresent()) {
        JsonObject metadata = wanted.ensureObject("metadata");
        metadata.put("uid", present.get().stringAt("metadata", "uid"));
        metadata.put("resourceVersion", present.get().stringAt("metadata", "resourceVersion"));
        now = session.send("PUT", versions.path() + query, "application/json", wanted);
      } else {
        String collection = target.resource().path(session.namespace()) + query;
        now = session.send("POST", collection, "application/json", wanted);
      }
      report(versions, present.orElseGet(JsonObject::new), now);
      return 0;
    }
  }

  private JsonObject wanted(Versions versions) {
    JsonObject object;
    try {
      object =
          versions
              .at(revision)
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      versions.title() + " did not exist at revision " + revision));
    } catch (ApiException e) {
      if (e.isGone()) {
        throw new IllegalArgumentException(
            "revision " + revision + " has been compacted: see 'kontiki ctl history'", e);
      }
      throw e;
    }
    object.remove("status");
    JsonObject metadata = object.ensureObject("metadata");
    ITS_OWN.forEach(metadata::remove);
    return object;
  }

  private void report(Versions versions, JsonObject before, JsonObject now) {
    var out = spec.commandLine().getOut();
    List<Changes.Change> changes = before.isEmpty() ? List.of() : Changes.between(before, now);
    if (output == null) {
      String how = before.isEmpty() ? " recreated" : " restored to revision " + revision;
      out.println(versions.title() + how + (dryRun ? " (dry run)" : ""));
      changes.forEach(change -> out.println("  " + change));
    } else {
      JsonObject done =
          JsonObject.of("object", versions.title(), "revision", revision)
              .put("madeAgain", before.isEmpty())
              .put("dryRun", dryRun)
              .put("changes", Changes.json(changes));
      out.println(Json.writeText(done));
    }
    out.flush();
  }
}
