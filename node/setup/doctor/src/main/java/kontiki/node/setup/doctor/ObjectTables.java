package kontiki.node.setup.doctor;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.base.limits.FairShare;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Lists objects with the columns of {@code kubectl get -o wide}. Those have no environment,
 * commands, annotations or data, which is where objects keep secrets. Stateless.
 */
final class ObjectTables {
  static final List<String> COLLECTIONS =
      List.of(
          "/api/v1/nodes",
          "/api/v1/pods",
          "/api/v1/events",
          "/api/v1/services",
          "/api/v1/persistentvolumes",
          "/api/v1/persistentvolumeclaims",
          "/apis/apps/v1/deployments",
          "/apis/apps/v1/statefulsets",
          "/apis/apps/v1/daemonsets",
          "/apis/batch/v1/jobs",
          "/apis/networking.k8s.io/v1/ingresses",
          "/apis/networking.k8s.io/v1/networkpolicies");

  /** Events with these reasons quote what a container printed, or the command that it ran. */
  private static final List<String> QUOTING_REASONS =
      List.of("Unhealthy", "ProbeWarning", "FailedPostStartHook", "FailedPreStopHook");

  private static final int PAGE_SIZE = 100;
  private static final int MAX_CELL_CHARS = 2000;

  /**
   * A spreadsheet takes a cell with such a start as a formula, or as quoted text that may be one.
   */
  private static final Pattern FORMULA = Pattern.compile("^[=+\\-@\"]");

  /**
   * @param text a header and tab-separated lines, already redacted
   * @param omitted the number of rows that did not fit, by namespace
   */
  record Table(String text, SortedMap<String, Integer> omitted) {}

  private record Row(String namespace, String name, String created, String line) {}

  private ObjectTables() {}

  /** Lists a collection. If it does not fit, the largest namespaces lose their oldest rows. */
  static Table list(DoctorApiClient api, String collection, SecretRedactor redactor, int maxBytes) {
    Set<Row> rows = new LinkedHashSet<>();
    SortedMap<String, Integer> omitted = new TreeMap<>();
    String header;
    String next = "";
    do {
      String token = URLEncoder.encode(next, StandardCharsets.UTF_8);
      JsonObject page = api.table(collection + "?limit=" + PAGE_SIZE + "&continue=" + token);
      List<String> columns =
          page.objects("columnDefinitions").stream().map(one -> one.stringOrEmpty("name")).toList();
      header = "Namespace\t" + String.join("\t", columns) + "\n";
      page.objects("rows").forEach(row -> rows.add(row(columns, row, redactor)));
      for (Row dropped : overBudget(rows, maxBytes - bytes(header))) {
        rows.remove(dropped);
        omitted.merge(dropped.namespace(), 1, Integer::sum);
      }
      next = page.stringOrEmpty("metadata", "continue");
    } while (!next.isEmpty());
    return new Table(
        rows.stream().map(Row::line).collect(Collectors.joining("", header, "")), omitted);
  }

  private static List<Row> overBudget(Set<Row> rows, int maxBytes) {
    return FairShare.overBudget(
        rows.stream()
            .sorted(Comparator.comparing(Row::created))
            .map(row -> new FairShare.Item<>(row, row.namespace(), bytes(row.line())))
            .toList(),
        maxBytes);
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  private static Row row(List<String> columns, JsonObject row, SecretRedactor redactor) {
    List<String> cells = new ArrayList<>();
    Objects.requireNonNullElse(row.list("cells"), new JsonArray())
        .forEach(cell -> cells.add(cell(String.valueOf(cell), redactor)));
    int reason = columns.indexOf("Reason");
    int message = columns.indexOf("Message");
    if (reason >= 0 && message >= 0 && QUOTING_REASONS.contains(cells.get(reason))) {
      cells.set(message, SecretRedactor.REDACTED);
    }
    JsonObject metadata = row.objectOrEmpty("object").objectOrEmpty("metadata");
    String namespace = metadata.stringOrEmpty("namespace");
    return new Row(
        namespace,
        metadata.stringOrEmpty("name"),
        metadata.stringOrEmpty("creationTimestamp"),
        namespace + "\t" + String.join("\t", cells) + "\n");
  }

  /** Redacts before it shortens, because a credential that is cut off may not be recognized. */
  private static String cell(String value, SecretRedactor redactor) {
    String text = redactor.redact(value.replaceAll("\\s+", " ").strip());
    String shortened =
        text.length() > MAX_CELL_CHARS ? text.substring(0, MAX_CELL_CHARS) + "..." : text;
    return FORMULA.matcher(shortened).replaceFirst("'$0");
  }
}
