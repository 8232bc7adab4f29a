package kontiki.orchestrator.cli.history;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceArgument;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl undo}: restores an object to an earlier revision. */
@Command(
    name = "undo",
    description = {
      "Restore an object to an earlier revision, recreating it if it was deleted.",
      "The status is not restored. 'kontiki ctl history' lists the revisions.",
      "A deleted PVC of the default StorageClass gets its data back, and needs no revision.",
      "For an existing PVC, it brings back the data that 'backup restore' has replaced, and deletes"
          + " the PVC's pods. The node keeps the current data in its place."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki ctl undo deployment/web --to=1234",
      "  kontiki ctl undo deployment/web --to=1234 --dry-run -o json",
      "  kontiki ctl undo pvc/data"
    })
public final class UndoObjectChangeCommand extends AbstractCtlCommand {
  private static final Set<String> WITH_CONTENT =
      Set.of("PersistentVolumeClaim", "PersistentVolume", "Namespace", "CustomResourceDefinition");

  @Parameters(arity = "1..2", paramLabel = "TYPE/NAME", description = "The object to restore.")
  private List<String> arguments = List.of();

  @Option(
      names = "--to",
      paramLabel = "REVISION",
      description =
          "The revision to restore, from 'kontiki ctl history'. Required, except for the data"
              + " of a PVC.")
  private @Nullable Long revision;

  @Option(
      names = "--volume",
      paramLabel = "NAME",
      description =
          "The data to restore, from 'kontiki ctl claims --deleted', if that lists the PVC more"
              + " than once.")
  private @Nullable String volume;

  @Option(names = "--dry-run", description = "Only show what would change.")
  private boolean dryRun;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "json",
      description = "Print JSON.")
  private @Nullable String output;

  @Override
  public Integer call() throws IOException {
    rejectAmbiguousFlags();
    if (output != null && !output.equals("json")) {
      throw new IllegalArgumentException("--output must be json: " + output);
    }
    if (volume != null && (volume.isEmpty() || revision != null)) {
      throw usageError("--volume needs a name, and cannot be combined with --to");
    }
    try (CtlApiConnection session = cluster.open()) {
      ResourceArgument target = ResourceArgument.one(session.discovery(), arguments);
      PastObjectVersionReader versions = new PastObjectVersionReader(session, target);
      Optional<JsonObject> current = versions.current();
      if (revision == null && versions.isPvc() && current.isPresent()) {
        undoReplacement(session, versions.title(), current.get());
        return 0;
      }
      JsonObject desired;
      if (revision == null) {
        desired = deletedPvc(session, versions, target.requireName());
      } else {
        desired =
            current.isPresent()
                ? versions.objectToRestore(revision)
                : versions.objectToRecreate(revision);
      }
      String query = dryRun ? "?dryRun=All" : "";
      JsonObject restored;
      if (current.isPresent()) {
        JsonObject metadata = desired.ensureObject("metadata");
        metadata.put("uid", current.get().stringAt("metadata", "uid"));
        metadata.put("resourceVersion", current.get().stringAt("metadata", "resourceVersion"));
        restored = session.send("PUT", versions.path() + query, "application/json", desired);
      } else {
        String collection = target.resource().path(session.namespace()) + query;
        restored = session.send("POST", collection, "application/json", desired);
        if (WITH_CONTENT.contains(target.resource().kind())
            && DeletedVolumeClient.restoredVolume(restored).isEmpty()) {
          err()
              .println(
                  "Warning: this restores only the object, not the data that was deleted with it.");
        }
      }
      report(versions, current.orElseGet(JsonObject::new), restored);
      return 0;
    }
  }

  private JsonObject deletedPvc(
      CtlApiConnection session, PastObjectVersionReader versions, String name) {
    if (!versions.isPvc()) {
      throw usageError("Missing required option: '--to=REVISION'");
    }
    return new DeletedVolumeClient(session, session.namespace())
        .find(name, Objects.requireNonNullElse(volume, ""))
        .pvcToCreate();
  }

  private void undoReplacement(CtlApiConnection session, String title, JsonObject pvc) {
    String source =
        new ReplacedDataUndo(session, pvc, (output == null ? out() : err())::println)
            .run(Objects.requireNonNullElse(volume, ""), dryRun);
    if (output == null) {
      out()
          .printf(
              "%s has its earlier data again%s. 'kontiki ctl claims --deleted' lists the data that"
                  + " this replaced.%n",
              title, dryRun ? " (dry run)" : "");
    } else {
      out().println(Json.writeText(result(title, source, false, List.of())));
    }
    out().flush();
  }

  private JsonObject result(
      String title, String source, boolean isRecreated, List<ObjectDiff.Change> changes) {
    return JsonObject.of("object", title)
        .putUnlessNull("revision", revision)
        .putUnlessEmpty("volume", source)
        .put("madeAgain", isRecreated)
        .put("dryRun", dryRun)
        .put("changes", ObjectDiff.toJson(changes));
  }

  private void report(PastObjectVersionReader versions, JsonObject before, JsonObject restored) {
    List<ObjectDiff.Change> changes =
        before.isEmpty() ? List.of() : ObjectDiff.between(before, restored);
    String source = before.isEmpty() ? DeletedVolumeClient.restoredVolume(restored) : "";
    if (output == null) {
      String outcome = before.isEmpty() ? " recreated" : " restored to revision " + revision;
      out()
          .println(
              versions.title()
                  + outcome
                  + (source.isEmpty() ? "" : " with the data of " + source)
                  + (dryRun ? " (dry run)" : ""));
      changes.forEach(change -> out().println("  " + change));
    } else {
      out().println(Json.writeText(result(versions.title(), source, before.isEmpty(), changes)));
    }
    out().flush();
  }
}
