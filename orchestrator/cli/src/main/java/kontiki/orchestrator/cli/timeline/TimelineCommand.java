package kontiki.orchestrator.cli.timeline;

import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.cli.history.ObjectDiff;
import kontiki.orchestrator.cli.output.TableFormatter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl timeline}: shows what happened to a pod or workload. */
@Command(
    name = "timeline",
    description = "Show a workload's changes, events, restarts, usage and logs over time.",
    footer = {
      "",
      "It includes deleted pods, and the ConfigMaps and Secrets that the pods use.",
      "A ~ marks an estimated time, and a ! a warning.",
      "",
      "Examples:",
      "  kontiki ctl timeline deployment/web",
      "  kontiki ctl timeline pod/web-0 --since 3h --until 2h",
      "  kontiki ctl timeline cronjob/report --since 2026-01-31T08:00:00Z -o json"
    })
public final class TimelineCommand extends AbstractCtlCommand {
  private static final int MAX_PRINTED_FIELDS = 20;

  @Parameters(
      arity = "1..2",
      paramLabel = "TYPE/NAME",
      description = "A pod or workload, which need not exist anymore.")
  private List<String> arguments = List.of();

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "The start: a duration such as 3h, or an RFC 3339 time (default: an hour before"
              + " --until).")
  private String since = "";

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "The end, in the same forms (default: now).")
  private String until = "";

  @Option(
      names = "--system",
      description = "Include the writes of controllers, the scheduler and kubelets.")
  private boolean system;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "json",
      description = "Print JSON.")
  private @Nullable String output;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (output != null && !output.equals("json")) {
      throw usageError("--output must be json: " + output);
    }
    Instant now = Instant.now();
    TimelineRange range;
    try {
      range = TimelineRange.parse(since, until, now);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--" + e.getMessage(), e);
    }
    try (CtlApiConnection session = cluster.openWithoutWarnings()) {
      ResourceArgument target = ResourceArgument.one(session.discovery(), arguments);
      WorkloadName workload =
          new WorkloadName(target.resource(), session.namespace(), target.requireName());
      TimelineReport report = new TimelineReader(session, workload, range, now).read(system);
      if (output == null) {
        printEntries(report);
        printSummary(report);
      } else {
        out().println(Json.writeText(json(report)));
      }
      out().flush();
      return 0;
    }
  }

  private void printEntries(TimelineReport report) {
    line(
        "From "
            + Timestamps.seconds(report.range().since())
            + " to "
            + Timestamps.seconds(report.range().until())
            + (report.entries().isEmpty() ? ": no changes, events or restarts were found." : ":"));
    for (TimelineEntry entry : report.entries()) {
      line(
          "%s%s%s %s/%s  %s%s  %s"
              .formatted(
                  Timestamps.seconds(entry.time()),
                  entry.estimated() ? "~" : " ",
                  entry.warning() ? "!" : " ",
                  entry.kind(),
                  entry.name(),
                  entry.reason(),
                  entry.count() > 1 ? " (x" + entry.count() + ")" : "",
                  entry.message()));
      if (entry.detail() instanceof TimelineEntry.Write write) {
        write.fields().stream()
            .limit(MAX_PRINTED_FIELDS)
            .forEach(field -> line("    " + TimelineEntry.shorten(field.toString())));
        if (write.fields().size() > MAX_PRINTED_FIELDS) {
          line("      and " + (write.fields().size() - MAX_PRINTED_FIELDS) + " more fields");
        }
      }
      entry.logs().forEach(log -> line("    | " + log.text()));
    }
    if (report.omitted() > 0) {
      line("Older entries left out: " + report.omitted() + ". Choose a shorter range to see them.");
    }
    if (report.hidden() > 0) {
      line("System writes hidden: " + report.hidden() + ". Add --system to see them.");
    }
  }

  private void printSummary(TimelineReport report) {
    if (!report.logs().isEmpty()) {
      out().println("\nLast log lines:");
      report
          .logs()
          .forEach(log ->
              line(
                  "  %s [%s/%s] %s"
                      .formatted(
                          Timestamps.seconds(log.time()), log.pod(), log.container(), log.text())));
    }
    if (!report.usage().isEmpty()) {
      UsagePoint cpu = Collections.max(report.usage(), Comparator.comparingDouble(UsagePoint::cpu));
      UsagePoint memory =
          Collections.max(report.usage(), Comparator.comparingDouble(UsagePoint::memory));
      out()
          .println(
              "\nPeak usage: CPU "
                  + Math.round(cpu.cpu() * 1000)
                  + "m at "
                  + cpu.time()
                  + ", memory "
                  + Math.round(memory.memory() / (1 << 20))
                  + "Mi at "
                  + memory.time());
    }
    out().println("\nSources:");
    for (SourceCoverage source : report.sources()) {
      line(
          "  %-9s %-29s %s"
              .formatted(
                  source.name(),
                  source.since() == null
                      ? "nothing found"
                      : "back to " + Timestamps.seconds(source.since()),
                  source.retention()));
      source.gaps().forEach(gap -> line("    Incomplete: " + gap));
    }
  }

  /** A line break in a user's text must not look like the start of another entry. */
  private void line(String text) {
    out().println(TableFormatter.printable(text).stripTrailing());
  }

  private static JsonObject json(TimelineReport report) {
    return JsonObject.of(
            "since", report.range().since().toString(), "until", report.range().until().toString())
        .put("entries", list(report.entries(), TimelineCommand::json))
        .put("omitted", (long) report.omitted())
        .put("hidden", (long) report.hidden())
        .put(
            "usage",
            list(
                report.usage(),
                one ->
                    JsonObject.of(
                        "time",
                        one.time().toString(),
                        "cpu",
                        one.cpu(),
                        "memory",
                        (long) one.memory())))
        .put("logs", list(report.logs(), TimelineCommand::json))
        .put(
            "sources",
            list(
                report.sources(),
                one ->
                    JsonObject.of("name", one.name(), "retention", one.retention())
                        .putUnlessNull("since", one.since() == null ? null : one.since().toString())
                        .put("gaps", JsonArray.copyOf(one.gaps()))));
  }

  private static JsonObject json(TimelineEntry entry) {
    JsonObject json =
        JsonObject.of("time", entry.time().toString(), "estimated", entry.estimated())
            .put("type", entry.type())
            .put("kind", entry.kind())
            .put("name", entry.name())
            .put("warning", entry.warning())
            .put("reason", entry.reason())
            .put("message", entry.message())
            .put("count", entry.count())
            .put("logs", list(entry.logs(), TimelineCommand::json));
    if (entry.detail() instanceof TimelineEntry.Write change) {
      json.put("revision", change.revision())
          .put("by", change.write().manager())
          .put("system", change.write().system())
          .put("changes", ObjectDiff.toJson(change.fields()));
    }
    return json;
  }

  private static JsonObject json(TimelineLogLine line) {
    return JsonObject.of("time", line.time().toString(), "pod", line.pod())
        .put("container", line.container())
        .put("text", line.text());
  }

  private static <T> JsonArray list(List<T> items, Function<T, JsonObject> convert) {
    return JsonArray.copyOf(items.stream().map(convert).toList());
  }
}
