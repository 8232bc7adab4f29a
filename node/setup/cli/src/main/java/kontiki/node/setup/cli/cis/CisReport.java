package kontiki.node.setup.cli.cis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.base.cli.TextColumns;
import kontiki.base.files.FileErrors;
import kontiki.node.setup.cli.cis.ComponentState.Running;
import kontiki.node.setup.cli.cis.ComponentState.Unavailable;
import kontiki.node.setup.cli.cis.Finding.Result;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.ca.PkiException;

/** One result for each check. A check that cannot be evaluated fails. */
record CisReport(List<Row> rows) {
  static final String PROFILE = "cis-1.12";

  /** The finding of a failure has a fix. */
  record Row(CisCheck check, Finding finding) {}

  static CisReport of(List<ComponentState> components, FileRules files, ClusterSlot slot)
      throws IOException {
    List<Row> rows = new ArrayList<>();
    for (CisCheck check : CisCheck.load()) {
      Finding worst =
          components.stream()
              .filter(component -> component.kind() == check.component())
              .map(component -> evaluate(check, component, files, slot))
              .max(Comparator.comparing(Finding::result))
              .orElse(
                  new Finding(
                      Result.NOT_APPLICABLE,
                      "Kontiki runs no " + check.component().commandName() + " on this host."));
      rows.add(new Row(check, worst));
    }
    return new CisReport(rows);
  }

  private static Finding evaluate(
      CisCheck check, ComponentState component, FileRules files, ClusterSlot slot) {
    if (check.rule().equals("manual")) {
      return new Finding(Result.MANUAL, check.advice());
    }
    Finding found =
        switch (component) {
          case Running running -> apply(check, new CisRules(files, running), slot);
          case Unavailable down ->
              new Finding(
                  Result.FAIL,
                  "cannot be checked: " + down.reason(),
                  "Start it with '%s', or see why it is down with '%s'."
                      .formatted(slot.command("up"), slot.command("status")));
        };
    return found.result() == Result.FAIL
        ? new Finding(
            Result.FAIL,
            component.name() + ": " + found.detail(),
            found.fix().isEmpty() ? check.fix(slot) : found.fix())
        : found;
  }

  private static Finding apply(CisCheck check, CisRules rules, ClusterSlot slot) {
    try {
      return rules.apply(check);
    } catch (IOException | UncheckedIOException | IllegalArgumentException | PkiException failed) {
      return new Finding(
          Result.FAIL,
          "cannot be checked: "
              + (failed instanceof IOException io ? FileErrors.message(io) : failed.getMessage()),
          "Correct the file, then restart the cluster with '%s' and '%s'."
              .formatted(slot.command("down --keep-data"), slot.command("up")));
    }
  }

  long count(Result result) {
    return rows.stream().filter(row -> row.finding().result() == result).count();
  }

  /** Returns the table, with the fixes and the totals below it. */
  List<String> lines() {
    List<List<String>> table = new ArrayList<>();
    table.add(List.of("CHECK", "RESULT", "REQUIREMENT", "DETAIL"));
    List<String> fixes = new ArrayList<>();
    for (Row row : rows) {
      Finding found = row.finding();
      table.add(
          List.of(row.check().id(), found.result().label(), row.check().title(), found.detail()));
      if (found.result() == Result.FAIL) {
        fixes.add("To fix " + row.check().id() + ": " + found.fix());
      }
    }
    List<String> lines = new ArrayList<>(TextColumns.align(table));
    lines.add("");
    lines.addAll(fixes);
    lines.add(
        Arrays.stream(Result.values())
            .map(result -> count(result) + " " + result.label())
            .collect(Collectors.joining(", ", PROFILE + " on this host: ", "")));
    return lines;
  }

  JsonObject toJson() {
    JsonObject totals = new JsonObject();
    Arrays.stream(Result.values()).forEach(result -> totals.put(result.label(), count(result)));
    JsonArray checks = new JsonArray();
    for (Row row : rows) {
      Finding found = row.finding();
      checks.append(
          JsonObject.of(
                  "id", row.check().id(),
                  "requirement", row.check().title(),
                  "result", found.result().label(),
                  "detail", found.detail())
              .putUnlessEmpty("fix", found.fix()));
    }
    return JsonObject.of("profile", PROFILE, "totals", totals, "checks", checks);
  }
}
