package kontiki.orchestrator.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.output.JsonPathSorter;
import kontiki.orchestrator.cli.output.MultiClusterTablePrinter;
import kontiki.orchestrator.cli.output.ObjectPrinter;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl get}: lists or watches objects. */
@Command(
    name = "get",
    description = "Display one or more objects.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl get pods",
      "  kontiki ctl get deploy,rs,pods -l app=web --show-labels",
      "  kontiki ctl get pod web-0 -o yaml",
      "  kontiki ctl get pods -w",
      "  kontiki ctl get pods --contexts staging,production",
      "  kontiki ctl get service web -o 'jsonpath={.spec.ports[0].nodePort}'",
      "  kontiki ctl get pods -o custom-columns=POD:.metadata.name,IP:.status.podIP",
      "  kontiki ctl get events --sort-by .lastTimestamp",
      "  kontiki ctl get --raw /readyz"
    })
final class GetCommand extends AbstractCtlCommand {
  private static final String CONTEXT_ANNOTATION = "kontiki.io/context";

  @Parameters(
      arity = "0..*",
      paramLabel = "TYPE [NAME...] | TYPE/NAME",
      description = "Resource types by name, short name or category (all), and object names.")
  private List<String> arguments = List.of();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "wide, " + ObjectPrinter.FORMATS + ", custom-columns=NAME:PATH,...")
  private String output = "";

  @Option(names = "--show-managed-fields", description = ObjectPrinter.SHOW_MANAGED_FIELDS)
  private boolean showManagedFields;

  @Option(
      names = "--sort-by",
      converter = EmptyAsAbsent.class,
      paramLabel = "JSONPATH",
      description = "Sort by this field.")
  private @Nullable String sortBy;

  @Option(
      names = "--raw",
      converter = EmptyAsAbsent.class,
      paramLabel = "PATH",
      description = "Print the response for a URL path.")
  private @Nullable String raw;

  @Option(
      names = {"-A", "--all-namespaces"},
      description = "List objects in all namespaces.")
  private boolean allNamespaces;

  @Option(
      names = {"-l", "--selector"},
      converter = EmptyAsAbsent.class,
      paramLabel = "LABELS",
      description = "Filter by label, for example app=web,tier!=test.")
  private @Nullable String selector;

  @Option(
      names = "--field-selector",
      converter = EmptyAsAbsent.class,
      paramLabel = "FIELDS",
      description = "Filter by field, for example spec.nodeName=kn1.")
  private @Nullable String fieldSelector;

  @Option(names = "--show-labels", description = "Show labels in the last column.")
  private boolean showLabels;

  @Option(names = "--no-headers", description = "Do not print headers.")
  private boolean noHeaders;

  @Option(
      names = {"-w", "--watch"},
      description = "After listing, watch for changes until interrupted.")
  private boolean watch;

  @Mixin private MultiClusterQuery contexts = new MultiClusterQuery();

  /** Keeps the column widths from the first rows to those of the watch. */
  private TableFormatter columnWidths = new TableFormatter();

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean tables = output.isEmpty() || output.equals("table") || output.equals("wide");
    validate(tables);
    contexts.checkOptions();
    if (contexts.isGiven()) {
      contexts.reject("--watch");
      contexts.reject("--raw");
      return (tables ? printClusterTables() : printClusterObjects()) ? 0 : 1;
    }
    ObjectPrinter printer = tables ? null : printer(output);
    try (CtlApiConnection session = cluster.open()) {
      if (raw != null) {
        session.print(raw.startsWith("/") ? raw : "/" + raw);
        return 0;
      }
      List<ResourceArgument> targets = targets(session);
      if (allNamespaces) {
        ResourceArgument.requireNoNamespacedNames(targets);
      }
      if (watch && targets.size() != 1) {
        throw new IllegalArgumentException(
            "--watch supports only one resource type or object at a time");
      }
      InitialResult initial =
          printer == null ? printTables(session, targets) : printObjects(session, targets, printer);
      if (watch && exitCode() == 0) {
        watchChanges(session, targets.getFirst(), initial, printer);
      } else if (!initial.found() && tables && exitCode() == 0) {
        err().println(noResourcesMessage(session));
      }
      return exitCode();
    }
  }

  private void validate(boolean tables) {
    if (arguments.isEmpty() == (raw == null)) {
      throw usageError("specify either a resource type, such as pods, or --raw PATH");
    }
    boolean filters = selector != null || fieldSelector != null || sortBy != null || watch;
    if (raw != null && (filters || showLabels || !output.isEmpty())) {
      throw usageError("--raw cannot be used with flags that filter objects or format them");
    }
    if (showLabels && !tables) {
      throw usageError("--show-labels cannot be used with -o " + output);
    }
  }

  private List<ResourceArgument> targets(CtlApiConnection session) {
    return ResourceArgument.parse(
        session.discovery(), arguments, selector != null || fieldSelector != null);
  }

  private ObjectPrinter printer(String format) throws IOException {
    return new ObjectPrinter(format, !noHeaders).withManagedFields(showManagedFields);
  }

  /**
   * The result of the initial list.
   *
   * @param found whether any object was found
   * @param version the resourceVersion of the last response, from which a watch continues
   */
  private record InitialResult(boolean found, String version) {}

  private String noResourcesMessage(CtlApiConnection session) {
    return allNamespaces
        ? "No resources found"
        : "No resources found in " + session.namespace() + " namespace.";
  }

  private InitialResult printTables(CtlApiConnection session, List<ResourceArgument> targets)
      throws InterruptedException {
    List<Table> read = new ArrayList<>();
    forEach(targets, target -> read.add(readTable(session, target)));
    List<Table> tables = joinByKind(read);
    boolean found = false;
    for (Table table : tables) {
      if (table.json().objects("rows").isEmpty()) {
        continue;
      }
      if (found && !noHeaders) {
        out().println();
      }
      columnWidths = new TableFormatter();
      out()
          .print(columnWidths.formatNext(table.json(), style(table.resource(), tables.size() > 1)));
      found = true;
    }
    out().flush();
    return new InitialResult(
        found,
        read.isEmpty() ? "" : read.getLast().json().stringOrEmpty("metadata", "resourceVersion"));
  }

  private record Table(ResourceDiscovery.Resource resource, JsonObject json) {}

  private Table readTable(CtlApiConnection session, ResourceArgument target) {
    String path = path(session, target, sortBy == null ? "" : "includeObject=Object&");
    return new Table(target.resource(), read(session, target, path, CtlApiConnection.TABLE));
  }

  private static JsonObject read(
      CtlApiConnection session, ResourceArgument target, String path, String accept) {
    return target.name().isPresent()
        ? session.get(path, accept)
        : PagedList.readAll(session, path, accept);
  }

  /** Joins neighboring tables of one kind, and sorts the rows of each. */
  private List<Table> joinByKind(List<Table> tables) {
    List<Table> joined = new ArrayList<>();
    for (Table table : tables) {
      if (!joined.isEmpty() && joined.getLast().resource().equals(table.resource())) {
        joined.getLast().json().ensureList("rows").addAll(table.json().objects("rows"));
      } else {
        joined.add(table);
      }
    }
    for (Table table : joined) {
      JsonObject json = table.json();
      json.put("rows", sorted(json.objects("rows"), row -> row.ensureObject("object")));
    }
    return joined;
  }

  private boolean printClusterTables() throws IOException, InterruptedException {
    MultiClusterTablePrinter printer = new MultiClusterTablePrinter(out(), !noHeaders);
    boolean allSucceeded =
        contexts.run(
            cluster,
            this::readClusterRows,
            true,
            batch -> printer.print(batch.values().stream().flatMap(List::stream).toList()));
    if (allSucceeded && !printer.hasPrinted()) {
      err().println("No resources found");
    }
    return allSucceeded;
  }

  private List<MultiClusterTablePrinter.Row> readClusterRows(
      String context, CtlApiConnection session) {
    List<MultiClusterTablePrinter.Row> rows = new ArrayList<>();
    List<Table> tables =
        joinByKind(targets(session).stream().map(target -> readTable(session, target)).toList());
    for (Table ofKind : tables) {
      JsonObject table = ofKind.json();
      List<JsonObject> columns = table.objects("columnDefinitions");
      TableFormatter.Style style = style(ofKind.resource(), tables.size() > 1);
      var header =
          new MultiClusterTablePrinter.Header(
              style.prefix(), TableFormatter.headers(columns, style));
      for (JsonObject row : table.objects("rows")) {
        rows.add(
            new MultiClusterTablePrinter.Row(
                context, header, TableFormatter.cells(columns, row, style)));
      }
    }
    return rows;
  }

  private boolean printClusterObjects() throws IOException, InterruptedException {
    if (output.equals("name")) {
      throw usageError(
          "-o name cannot show the cluster: with --contexts, use -o"
              + " custom-columns=NAME:.metadata.name");
    }
    String prefix = "custom-columns=";
    boolean isTable = output.startsWith(prefix);
    String column = "CLUSTER:.metadata.annotations." + CONTEXT_ANNOTATION.replace(".", "\\.");
    ObjectPrinter printer =
        printer(isTable ? prefix + column + "," + output.substring(prefix.length()) : output);
    PrintWriter out = printer.destination(out());
    return contexts.run(
        cluster,
        this::readClusterObjects,
        isTable,
        batch -> out.print(printer.format(batch.values().stream().flatMap(List::stream).toList())));
  }

  private List<JsonObject> readClusterObjects(String context, CtlApiConnection session) {
    List<JsonObject> items = new ArrayList<>();
    for (ResourceArgument target : targets(session)) {
      items.addAll(
          objects(target, read(session, target, path(session, target, ""), CtlApiConnection.JSON)));
    }
    for (JsonObject item : items) {
      item.ensureObject("metadata").ensureObject("annotations").put(CONTEXT_ANNOTATION, context);
    }
    return sorted(items, item -> item);
  }

  private static List<JsonObject> objects(ResourceArgument target, JsonObject response) {
    return target.name().isPresent()
        ? List.of(response)
        : response.objects("items").stream().map(target.resource()::withTypeMeta).toList();
  }

  private List<JsonObject> sorted(List<JsonObject> items, UnaryOperator<JsonObject> object) {
    return sortBy == null ? items : JsonPathSorter.sort(items, sortBy, object);
  }

  private TableFormatter.Style style(ResourceDiscovery.Resource resource, boolean multipleKinds) {
    return new TableFormatter.Style(
        output.equals("wide"),
        allNamespaces && resource.namespaced(),
        showLabels,
        !noHeaders,
        multipleKinds ? resource.qualified() + "/" : "");
  }

  private InitialResult printObjects(
      CtlApiConnection session, List<ResourceArgument> targets, ObjectPrinter printer)
      throws InterruptedException {
    List<JsonObject> items = new ArrayList<>();
    List<String> versions = new ArrayList<>(List.of(""));
    forEach(
        targets,
        target -> {
          JsonObject response =
              read(session, target, path(session, target, ""), CtlApiConnection.JSON);
          versions.add(response.stringOrEmpty("metadata", "resourceVersion"));
          items.addAll(objects(target, response));
        });
    boolean single = targets.size() == 1 && targets.getFirst().name().isPresent();
    PrintWriter out = out();
    List<JsonObject> ordered = sorted(items, item -> item);
    if (single || (watch && output.startsWith("jsonpath"))) {
      ordered.forEach(item -> printer.destination(out).print(printer.format(item)));
    } else {
      printer.destination(out).print(printer.format(ordered));
    }
    out.flush();
    return new InitialResult(!items.isEmpty(), versions.getLast());
  }

  private void watchChanges(
      CtlApiConnection session,
      ResourceArgument target,
      InitialResult initial,
      @Nullable ObjectPrinter printer)
      throws IOException {
    PrintWriter out = out();
    TableFormatter.Style first = style(target.resource(), false);
    TableFormatter.Style style = initial.found() ? first.withoutHeaders() : first;
    List<JsonObject> columns = List.of();
    String path = path(session, target, "watch=1&resourceVersion=" + initial.version() + "&");
    try (Watch<JsonObject> changes =
        session.watch(path, printer == null ? CtlApiConnection.TABLE : CtlApiConnection.JSON)) {
      for (WatchEvent<JsonObject> event = changes.next(); event != null; event = changes.next()) {
        JsonObject object = event.object();
        if (event.type() == WatchEvent.Type.BOOKMARK) {
          continue;
        }
        if (printer == null) {
          // Kubernetes sends the column definitions only in the first event.
          List<JsonObject> definitions = object.objects("columnDefinitions");
          columns = definitions.isEmpty() ? columns : definitions;
          object.put("columnDefinitions", JsonArray.copyOf(columns));
          out.print(columnWidths.formatNext(object, style));
          style = style.withoutHeaders();
        } else {
          printer.destination(out).print(printer.format(object));
        }
        out.flush();
      }
    }
  }

  private String path(CtlApiConnection session, ResourceArgument target, String query) {
    String namespace = allNamespaces ? "" : session.namespace();
    StringBuilder path = new StringBuilder();
    boolean watching = query.startsWith("watch");
    if (target.name().isPresent() && !watching) {
      return target.resource().path(namespace, target.name().get())
          + (query.isEmpty() ? "" : "?" + query.substring(0, query.length() - 1));
    }
    path.append(target.resource().path(namespace)).append('?').append(query);
    if (selector != null) {
      path.append("labelSelector=").append(ApiRequest.escape(selector)).append('&');
    }
    String fields =
        target.name().isPresent()
            ? PagedList.fieldEquals("metadata.name", target.name().get())
            : fieldSelector;
    if (fields != null) {
      path.append("fieldSelector=").append(ApiRequest.escape(fields)).append('&');
    }
    path.setLength(path.length() - 1);
    return path.toString();
  }
}
