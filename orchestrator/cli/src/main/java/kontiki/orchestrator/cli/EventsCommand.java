package kontiki.orchestrator.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.table.HumanDuration;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.output.ObjectPrinter;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;
import kontiki.orchestrator.logs.EventFields;
import kontiki.orchestrator.logs.EventQuery;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kontiki ctl events}: lists and searches live and archived events. */
@Command(
    name = "events",
    description = "List and search events, including those that are older than an hour.",
    footer = {
      "",
      "Other Kubernetes clusters have no event archive, so only their live events are shown.",
      "",
      "Examples:",
      "  kontiki ctl events --for pod/web-0",
      "  kontiki ctl events -A --types Warning --since 24h",
      "  kontiki ctl events -A --grep 'OOM|Evicted'",
      "  kontiki ctl events -n shop --since 5m -w"
    })
final class EventsCommand extends AbstractCtlCommand {
  private static final int MAX_LIVE_EVENTS = 100_000;
  private static final int MAX_CELL_CHARS = 300;
  private static final Duration MAX_SINCE = Duration.ofDays(36_500);
  private static final Duration RECONNECT_DELAY = Duration.ofSeconds(1);

  @Option(
      names = {"-A", "--all-namespaces"},
      description = "List the events of all namespaces.")
  private boolean allNamespaces;

  @Option(
      names = "--for",
      converter = EmptyAsAbsent.class,
      paramLabel = "TYPE/NAME",
      description = "Only the events of this object, which need not exist anymore.")
  private @Nullable String object;

  @Option(
      names = "--types",
      split = ",",
      paramLabel = "TYPE",
      description = "Only Normal or Warning events.")
  private List<String> types = List.of();

  @Option(
      names = "--since",
      paramLabel = "DURATION",
      converter = GoDurationConverter.class,
      description = "Only events that were last seen within this time, such as 30m or 48h.")
  private @Nullable Duration since;

  @Option(
      names = "--grep",
      paramLabel = "PATTERN",
      description = "Only events whose reason, object or message matches this RE2 pattern.")
  private String grep = "";

  @Option(
      names = {"-F", "--fixed-strings"},
      description = "Take the text of --grep literally.")
  private boolean fixed;

  @Option(
      names = {"-i", "--ignore-case"},
      description = "Ignore case in --grep.")
  private boolean ignoreCase;

  @Option(
      names = {"-w", "--watch"},
      description = "After the list, print new events as they occur.")
  private boolean watch;

  @Option(
      names = {"-o", "--output"},
      converter = EmptyAsAbsent.class,
      paramLabel = "FORMAT",
      description = "One of " + ObjectPrinter.FORMATS + ".")
  private @Nullable String output;

  @Option(names = "--no-headers", description = "Do not print the column names.")
  private boolean noHeaders;

  private final TableFormatter table = new TableFormatter();
  private @Nullable ObjectPrinter printer;
  private boolean printedRows;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Map<String, String> parameters = parameters();
    printer = output == null ? null : new ObjectPrinter(output, !noHeaders);
    try (CtlApiConnection session = cluster.open()) {
      String namespace = allNamespaces ? "" : session.namespace();
      String selector = "";
      if (object != null) {
        ResourceArgument target = ResourceArgument.one(session.discovery(), List.of(object));
        parameters.put("kind", target.resource().kind());
        parameters.put("name", target.requireName());
        selector = "involvedObject.kind=" + target.resource().kind();
        // The events of cluster-scoped objects are in the namespace "default".
        namespace =
            target.resource().namespaced() || allNamespaces || cluster.hasExplicitNamespace()
                ? namespace
                : "default";
      }
      EventQuery query = new EventQuery(parameters);
      String version = list(session, namespace, selector, query);
      while (watch) {
        version =
            watch(
                session,
                ResourceDiscovery.EVENTS.path(namespace)
                    + "?fieldSelector="
                    + ApiRequest.escape(selector),
                version,
                query);
        Thread.sleep(RECONNECT_DELAY);
      }
      return 0;
    }
  }

  private Map<String, String> parameters() {
    Set<String> wanted =
        types.stream().map(type -> type.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    if (!Set.of("normal", "warning").containsAll(wanted)) {
      throw usageError("--types must be Normal or Warning: " + String.join(",", types));
    }
    if (since != null && (!since.isPositive() || since.compareTo(MAX_SINCE) > 0)) {
      throw usageError("--since must be positive, and at most 100 years");
    }
    if ((fixed || ignoreCase) && grep.isEmpty()) {
      throw usageError("-F and -i need --grep");
    }
    Map<String, String> parameters = new HashMap<>();
    parameters.put(
        "type", wanted.size() != 1 ? "" : wanted.contains("normal") ? "Normal" : "Warning");
    parameters.put(
        "sinceTime", since == null ? "" : Timestamps.seconds(Instant.now().minus(since)));
    parameters.put(fixed ? "substring" : "pattern", grep);
    parameters.put("ignoreCase", ignoreCase ? "true" : "");
    return parameters;
  }

  /** Prints the archived and the live events, and returns the resource version of the live ones. */
  private String list(CtlApiConnection session, String namespace, String selector, EventQuery query)
      throws IOException {
    Map<String, JsonObject> events = new LinkedHashMap<>();
    Optional<List<JsonObject>> archived = archived(session, namespace, query);
    archived.orElse(List.of()).forEach(event -> events.put(EventFields.key(event), event));
    String version = "";
    try {
      version =
          PagedList.read(
              session,
              ResourceDiscovery.EVENTS.path(namespace),
              selector,
              event -> {
                if (query.matches(event)) {
                  event.ensureObject("metadata").remove("managedFields");
                  events.put(
                      EventFields.key(event), event.put("apiVersion", "v1").put("kind", "Event"));
                }
                if (events.size() > MAX_LIVE_EVENTS) {
                  throw new IllegalArgumentException(
                      "more than %s events match: narrow the search, for example with -n or --since"
                          .formatted(MAX_LIVE_EVENTS));
                }
                return true;
              });
    } catch (ApiException e) {
      // The archive has the live events too, and serves -A to a user with rights in some
      // namespaces.
      if (!e.isForbidden() || archived.isEmpty() || watch) {
        throw e;
      }
    }
    List<JsonObject> sorted =
        events.values().stream().sorted(Comparator.comparing(EventFields::lastSeen)).toList();
    if (printer != null && !watch) {
      write(printer.destination(out()), printer.format(sorted));
    } else if (sorted.isEmpty() && !watch) {
      err()
          .println(
              "No events found" + (namespace.isEmpty() ? "." : " in " + namespace + " namespace."));
    } else {
      print(sorted);
    }
    return version;
  }

  /** A server without an archive responds with 404, or with 403 because no role names the path. */
  private Optional<List<JsonObject>> archived(
      CtlApiConnection session, String namespace, EventQuery query) {
    try {
      JsonObject response = session.get(query.path(namespace));
      response.strings("warnings").forEach(warning -> err().println("Warning: " + warning));
      return Optional.of(response.objects("items"));
    } catch (ApiException e) {
      if (e.code() == 0 || e.code() == 401) {
        throw e;
      }
      if (!e.isNotFound() && !e.isForbidden()) {
        err().println("Warning: only live events are shown: " + e.getMessage());
      } else if (since != null && since.compareTo(Duration.ofHours(1)) > 0) {
        err().println("Warning: no archived events are available, so only live events are shown");
      }
      return Optional.empty();
    }
  }

  /** Prints events until the server closes the watch, and returns the version to continue from. */
  private String watch(CtlApiConnection session, String path, String from, EventQuery query)
      throws IOException {
    String version = from;
    String url =
        path + "&watch=true&allowWatchBookmarks=true&resourceVersion=" + ApiRequest.escape(from);
    try (Watch<JsonObject> watch = session.watch(url, CtlApiConnection.JSON)) {
      for (WatchEvent<JsonObject> change = watch.next(); change != null; change = watch.next()) {
        JsonObject event = change.object();
        version = event.ensureObject("metadata").string("resourceVersion", version);
        if ((change.type() == WatchEvent.Type.ADDED || change.type() == WatchEvent.Type.MODIFIED)
            && query.matches(event)) {
          print(List.of(event));
        }
      }
    } catch (ApiException e) {
      if (e.isGone()) {
        throw new IOException("the watch failed; run the command again: " + e.getMessage(), e);
      }
      throw e;
    }
    return version;
  }

  private void print(List<JsonObject> events) throws IOException {
    if (printer != null) {
      for (JsonObject event : events) {
        write(printer.destination(out()), printer.format(event));
      }
      return;
    }
    List<List<String>> rows = new ArrayList<>();
    if (!events.isEmpty() && !printedRows && !noHeaders) {
      rows.add(List.of("NAMESPACE", "LAST SEEN", "TYPE", "REASON", "OBJECT", "MESSAGE"));
    }
    printedRows |= !events.isEmpty();
    Instant now = Instant.now();
    events.forEach(event -> rows.add(row(event, now)));
    write(
        out(),
        table.align(
            rows.stream().map(row -> row.subList(allNamespaces ? 0 : 1, row.size())).toList()));
  }

  private static List<String> row(JsonObject event, Instant now) {
    String seen = HumanDuration.of(Duration.between(EventFields.lastSeen(event), now));
    if (EventFields.count(event) > 1) {
      String first = event.string("eventTime", event.string("firstTimestamp", ""));
      seen += " (x" + EventFields.count(event) + " over " + HumanDuration.since(first, now) + ")";
    }
    return List.of(
        event.ensureObject("metadata").string("namespace", ""),
        seen,
        cell(event.string("type", "")),
        cell(event.string("reason", "")),
        cell(EventFields.object(event)),
        event.string("message", "").strip());
  }

  /** The API does not limit these fields, and one long value would widen every row. */
  private static String cell(String text) {
    return text.length() <= MAX_CELL_CHARS ? text : text.substring(0, MAX_CELL_CHARS) + "...";
  }

  private static void write(PrintWriter out, String text) throws IOException {
    out.print(text);
    if (out.checkError()) {
      throw new IOException("cannot write the output: the pipe is closed or the disk is full");
    }
  }
}
