package kontiki.node.setup.doctor;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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

  private ObjectTables() {}

  /** Returns tab-separated lines. Stops reading once they are longer than the limit. */
  static String list(DoctorApiClient api, String collection, int limitChars) {
    StringBuilder text = new StringBuilder();
    String next = "";
    do {
      String token = URLEncoder.encode(next, StandardCharsets.UTF_8);
      JsonObject page = api.table(collection + "?limit=" + PAGE_SIZE + "&continue=" + token);
      List<String> columns =
          page.objects("columnDefinitions").stream().map(one -> one.stringOrEmpty("name")).toList();
      if (text.isEmpty()) {
        text.append("Namespace\t").append(String.join("\t", columns)).append('\n');
      }
      page.objects("rows").forEach(row -> text.append(line(columns, row)).append('\n'));
      next = page.stringOrEmpty("metadata", "continue");
    } while (!next.isEmpty() && text.length() <= limitChars);
    return text.toString();
  }

  private static String line(List<String> columns, JsonObject row) {
    List<String> cells = new ArrayList<>();
    Objects.requireNonNullElse(row.list("cells"), new JsonArray())
        .forEach(cell -> cells.add(String.valueOf(cell).replaceAll("\\s+", " ")));
    int reason = columns.indexOf("Reason");
    int message = columns.indexOf("Message");
    if (reason >= 0 && message >= 0 && QUOTING_REASONS.contains(cells.get(reason))) {
      cells.set(message, SecretRedactor.REDACTED);
    }
    return row.stringOrEmpty("object", "metadata", "namespace") + "\t" + String.join("\t", cells);
  }
}
