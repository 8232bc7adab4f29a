package kontiki.orchestrator.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl top}: CPU and memory usage from the Metrics API. */
@Command(
    name = "top",
    mixinStandardHelpOptions = true,
    preprocessor = SubcommandPreprocessor.class,
    description = "Show the CPU and memory usage of nodes or pods.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl top nodes",
      "  kontiki ctl top pods -A",
      "  kontiki ctl top pods --history"
    },
    subcommands = {TopCommand.Nodes.class, TopCommand.Pods.class})
final class TopCommand {
  private static final String METRICS = "/apis/metrics.k8s.io/v1beta1";
  private static final String CPU = "CPU(cores)";
  private static final String MEMORY = "MEMORY(bytes)";

  private static final List<String> HISTORY_HEADERS =
      List.of(
          "NAMESPACE", "NAME", "WINDOW", CPU, "MIN", "MEAN", "MAX", MEMORY, "MIN", "MEAN", "MAX");

  private TopCommand() {}

  /** The values of {@code --sort-by}. */
  enum SortBy {
    cpu,
    memory
  }

  /** One line of the table, with the usage that it is sorted by. */
  private record Row(List<String> cells, Usage usage) {}

  private record Usage(long milliCpu, long bytes) {
    static Usage of(JsonObject quantities) {
      return new Usage(
          Quantity.parse(quantities.string("cpu", "0")).milli(),
          Quantity.parse(quantities.string("memory", "0")).units());
    }

    Usage plus(Usage other) {
      return new Usage(milliCpu + other.milliCpu, bytes + other.bytes);
    }

    String cpu() {
      return milliCpu + "m";
    }

    String memory() {
      return (bytes >> 20) + "Mi";
    }
  }

  /** The options and the table that nodes and pods share. */
  abstract static class AbstractSubcommand extends AbstractCtlCommand {
    @Parameters(arity = "0..1", paramLabel = "NAME", description = "Show only this one.")
    @Nullable String name;

    @Option(
        names = {"-l", "--selector"},
        converter = EmptyAsAbsent.class,
        paramLabel = "LABELS",
        description = "Filter by label.")
    @Nullable String selector;

    @Option(
        names = "--sort-by",
        paramLabel = "cpu|memory",
        description = "Sort by usage, highest first.")
    private @Nullable SortBy sortBy;

    @Option(names = "--no-headers", description = "Do not print headers.")
    private boolean noHeaders;

    @Option(
        names = "--history",
        description = "Show up to an hour of usage, with its minimum, mean and maximum.")
    boolean history;

    private void rejectNameWithSelector() {
      if (name != null && selector != null) {
        throw usageError("specify either a name or --selector");
      }
    }

    /** Returns the items of a collection that match NAME or the selector. */
    List<JsonObject> read(CtlApiConnection session, String collection) {
      rejectNameWithSelector();
      if (name != null) {
        return List.of(session.get(collection + "/" + ResourceDiscovery.segment("name", name)));
      }
      String query = selector == null ? "" : "?labelSelector=" + ApiRequest.escape(selector);
      try {
        return session.get(collection + query).objects("items");
      } catch (ApiException e) {
        if (e.isNotFound()) {
          throw new IllegalStateException(
              "Metrics API not available: install metrics-server in this cluster", e);
        }
        throw e;
      }
    }

    /** Prints the usage history of the items that match NAME or the selector. */
    int printHistory(CtlApiConnection session, String collection, boolean withNamespace) {
      rejectNameWithSelector();
      String path =
          name == null ? collection : collection + "/" + ResourceDiscovery.segment("name", name);
      String labels = selector == null ? "" : "&labelSelector=" + ApiRequest.escape(selector);
      JsonObject response = session.get(path + "?history=true" + labels);
      if (!response.string("kind", "").equals("UsageHistory")) {
        throw new IllegalStateException(
            "this API server has no usage history: upgrade the cluster, or omit --history");
      }
      List<Row> rows =
          response.objects("items").stream().map(item -> historyRow(item, withNamespace)).toList();
      List<String> failedNodes = response.strings("failedNodes");
      if (!rows.isEmpty()) {
        print(HISTORY_HEADERS.subList(withNamespace ? 0 : 1, HISTORY_HEADERS.size()), rows);
      } else if (failedNodes.isEmpty()) {
        err().println("No usage history found. A running pod has one after 30 seconds.");
      }
      if (!failedNodes.isEmpty()) {
        throw new IllegalStateException(
            "no usage history from these nodes: "
                + String.join(", ", failedNodes)
                + "; check that their kubelets are running and up to date");
      }
      return 0;
    }

    private static Row historyRow(JsonObject item, boolean withNamespace) {
      UsageSeries cpu = UsageSeries.of(item.ensureList("cpuMicrocores"));
      UsageSeries memory = UsageSeries.of(item.ensureList("memoryBytes"));
      List<String> cells = new ArrayList<>(List.of(ManifestReader.name(item)));
      if (withNamespace) {
        cells.addFirst(item.ensureObject("metadata").string("namespace", ""));
      }
      cells.add(
          Math.ceilDiv(memory.samples().size() * item.integer("intervalSeconds", 0), 60) + "m");
      cells.addAll(cpu.cells(microcores -> Math.ceilDiv(microcores, 1000) + "m"));
      cells.addAll(memory.cells(bytes -> new Usage(0, bytes).memory()));
      return new Row(cells, new Usage(Math.ceilDiv(cpu.mean(), 1000), memory.mean()));
    }

    void print(List<String> headers, List<Row> rows) {
      Comparator<Row> order =
          Comparator.comparingLong(row ->
              switch (sortBy) {
                case null -> 0;
                case cpu -> -row.usage().milliCpu();
                case memory -> -row.usage().bytes();
              });
      List<List<String>> lines = new ArrayList<>(noHeaders ? List.of() : List.of(headers));
      rows.stream()
          .sorted(order.thenComparing(row -> String.join(" ", row.cells())))
          .forEach(row -> lines.add(row.cells()));
      out().print(new TableFormatter().align(lines));
      out().flush();
    }
  }

  @Command(
      name = "node",
      aliases = {"nodes", "no"},
      description = "Show the usage of nodes, also as a percentage of allocatable.",
      footer = {"", "Examples:", "  kontiki ctl top nodes --sort-by memory"})
  static final class Nodes extends AbstractSubcommand {
    @Override
    public Integer call() throws IOException {
      try (CtlApiConnection session = cluster.open()) {
        if (history) {
          return printHistory(session, METRICS + "/nodes", false);
        }
        List<JsonObject> nodes = read(session, ResourceDiscovery.NODES.path(""));
        Map<String, Usage> usage = new HashMap<>();
        for (JsonObject metrics : read(session, METRICS + "/nodes")) {
          usage.put(ManifestReader.name(metrics), Usage.of(metrics.ensureObject("usage")));
        }
        if (usage.isEmpty()) {
          throw new IllegalStateException("metrics not available yet");
        }
        print(
            List.of("NAME", CPU, "CPU(%)", MEMORY, "MEMORY(%)"),
            nodes.stream().map(node -> row(node, usage.get(ManifestReader.name(node)))).toList());
        return 0;
      }
    }

    private static Row row(JsonObject node, @Nullable Usage used) {
      List<String> cells = new ArrayList<>(List.of(ManifestReader.name(node)));
      if (used == null) {
        cells.addAll(Collections.nCopies(4, "<unknown>"));
        return new Row(cells, new Usage(0, 0));
      }
      Usage all = Usage.of(node.ensureObject("status").ensureObject("allocatable"));
      cells.addAll(List.of(used.cpu(), percent(used.milliCpu(), all.milliCpu())));
      cells.addAll(List.of(used.memory(), percent(used.bytes(), all.bytes())));
      return new Row(cells, used);
    }

    private static String percent(long part, long whole) {
      return whole == 0 ? "<unknown>" : part * 100 / whole + "%";
    }
  }

  @Command(
      name = "pod",
      aliases = {"pods", "po"},
      description = "Show the usage of pods.",
      footer = {"", "Examples:", "  kontiki ctl top pods -l app=web --containers"})
  static final class Pods extends AbstractSubcommand {
    @Option(
        names = {"-A", "--all-namespaces"},
        description = "List pods in all namespaces.")
    private boolean allNamespaces;

    @Option(names = "--containers", description = "Print the usage of each container.")
    private boolean containers;

    @Override
    public Integer call() throws IOException {
      if (history && containers) {
        throw usageError(
            "--history cannot be used with --containers: the history is kept for whole pods");
      }
      try (CtlApiConnection session = cluster.open()) {
        String scope = allNamespaces ? "" : "/namespaces/" + ApiRequest.escape(session.namespace());
        if (history) {
          return printHistory(session, METRICS + scope + "/pods", allNamespaces);
        }
        List<Row> rows = new ArrayList<>();
        read(session, METRICS + scope + "/pods").forEach(pod -> addRows(pod, rows));
        if (!rows.isEmpty()) {
          print(cells("NAMESPACE", containers ? "POD" : "NAME", "NAME", CPU, MEMORY), rows);
        } else if (read(session, "/api/v1" + scope + "/pods").isEmpty()) {
          String where = allNamespaces ? "" : " in " + session.namespace() + " namespace.";
          err().println("No resources found" + where);
        } else {
          throw new IllegalStateException("metrics not available yet");
        }
        return 0;
      }
    }

    private void addRows(JsonObject pod, List<Row> rows) {
      Map<String, Usage> usage = new TreeMap<>();
      for (JsonObject container : pod.objects("containers")) {
        String key = containers ? container.string("name", "") : "";
        usage.merge(key, Usage.of(container.ensureObject("usage")), Usage::plus);
      }
      String namespace = pod.ensureObject("metadata").string("namespace", "");
      usage.forEach((container, used) ->
          rows.add(
              new Row(
                  cells(namespace, ManifestReader.name(pod), container, used.cpu(), used.memory()),
                  used)));
    }

    private List<String> cells(
        String namespace, String pod, String container, String cpu, String memory) {
      List<String> cells = new ArrayList<>(List.of(pod, cpu, memory));
      if (containers) {
        cells.add(1, container);
      }
      if (allNamespaces) {
        cells.addFirst(namespace);
      }
      return cells;
    }
  }
}
