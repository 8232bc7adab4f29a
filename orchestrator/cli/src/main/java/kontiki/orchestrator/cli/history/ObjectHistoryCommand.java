package kontiki.orchestrator.cli.history;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl history}: shows an object's changes, with their time and field manager. */
@Command(
    name = "history",
    description = {
      "Show an object's changes, with time and field manager, even after deletion.",
      "The newest change comes first. 'kontiki ctl undo' restores a revision.",
      "For restarts and their reasons, see 'kontiki ctl timeline'."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki ctl history deployment/web",
      "  kontiki ctl history deployment/web --status --limit=100",
      "  kontiki ctl history configmap/settings -o json"
    })
public final class ObjectHistoryCommand extends AbstractCtlCommand {
  @Parameters(arity = "1..2", paramLabel = "TYPE/NAME", description = "The object.")
  private List<String> arguments = List.of();

  @Option(names = "--status", description = "Include status changes.")
  private boolean status;

  @Option(
      names = "--limit",
      defaultValue = "20",
      paramLabel = "N",
      description = "The maximum number of changes to show (default: 20).")
  private int limit = 20;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "json",
      description = "Print JSON.")
  private @Nullable String output;

  /**
   * One write to the object.
   *
   * @param manager empty if it is unknown
   * @param summary printed instead of the changes of a creation or deletion, and otherwise empty
   */
  record Entry(
      long revision,
      String time,
      String manager,
      List<ObjectDiff.Change> changes,
      String summary) {}

  @Override
  public Integer call() throws IOException {
    if (output != null && !output.equals("json")) {
      throw new IllegalArgumentException("--output must be json: " + output);
    }
    try (CtlApiConnection session = cluster.open()) {
      PastObjectVersionReader versions =
          new PastObjectVersionReader(
              session, ResourceArgument.one(session.discovery(), arguments));
      List<Entry> entries = new ArrayList<>();
      String footer = collectEntries(versions, entries);
      if (output == null) {
        entries.forEach(entry -> print(out(), entry));
        out().println(footer);
      } else {
        out().println(Json.writeText(json(entries)));
      }
      out().flush();
      return 0;
    }
  }

  /** Collects entries, newest first. Returns a line that says why the history stops. */
  private String collectEntries(PastObjectVersionReader versions, List<Entry> entries) {
    Optional<JsonObject> current = versions.current();
    JsonObject version =
        current
            .or(() -> versions.lastDeletion().map(PastObjectVersionReader.Deletion::lastVersion))
            .orElseThrow(() -> new IllegalArgumentException(versions.notFoundMessage()));
    if (current.isEmpty()) {
      entries.add(
          new Entry(
              PastObjectVersionReader.revision(version),
              "",
              "",
              List.of(new ObjectDiff.Change(versions.title(), "there", null)),
              "deleted after this revision"));
    }
    while (entries.size() < limit) {
      Optional<JsonObject> before;
      try {
        before = versions.at(PastObjectVersionReader.revision(version) - 1);
      } catch (ApiException e) {
        if (PastObjectVersionReader.isBeforeNamespace(e)) {
          return "The history starts when the namespace was created.";
        }
        if (PastObjectVersionReader.isSecretHistory(e)) {
          return PastObjectVersionReader.SECRET_HISTORY_HINT + ".";
        }
        if (e.isGone()) {
          return "The history before revision "
              + PastObjectVersionReader.revision(version)
              + " has been compacted.";
        }
        throw e;
      }
      Entry entry = entry(before.orElseGet(JsonObject::new), version);
      if (!entry.changes().isEmpty()) {
        entries.add(entry);
      }
      if (before.isEmpty()) {
        return "Created at revision " + PastObjectVersionReader.revision(version) + ".";
      }
      version = before.get();
    }
    return "Use --limit to show older changes.";
  }

  private Entry entry(JsonObject before, JsonObject version) {
    List<ObjectDiff.Change> changes =
        before.isEmpty()
            ? List.of(new ObjectDiff.Change(ManifestReader.name(version), null, "made"))
            : ObjectDiff.between(before, version).stream()
                .filter(change -> status || !change.path().startsWith("status"))
                .toList();
    Optional<JsonObject> writer = FieldManagers.writer(before, version);
    return new Entry(
        PastObjectVersionReader.revision(version),
        writer.map(one -> one.string("time", "")).orElse(""),
        writer.map(one -> one.string("manager", "")).orElse(""),
        changes,
        before.isEmpty() ? "created" : "");
  }

  private static void print(PrintWriter out, Entry entry) {
    out.println(
        ("revision " + entry.revision() + "  " + entry.time() + "  " + entry.manager())
            .stripTrailing());
    if (entry.summary().isEmpty()) {
      entry.changes().forEach(change -> out.println("  " + change));
    } else {
      out.println("  " + entry.summary());
    }
    out.println();
  }

  private static JsonArray json(List<Entry> entries) {
    JsonArray list = new JsonArray();
    for (Entry entry : entries) {
      JsonArray changes = ObjectDiff.toJson(entry.changes());
      list.add(
          JsonObject.of("revision", entry.revision(), "time", entry.time())
              .put("by", entry.manager())
              .put("changes", changes));
    }
    return list;
  }
}
