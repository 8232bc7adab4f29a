package kontiki.orchestrator.compose.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import org.jspecify.annotations.Nullable;

/** Describes each container with the fields and states of {@code docker compose ps --format}. */
public final class ContainerTable {
  private static final List<String> FIELDS =
      List.of(
          "ExitCode",
          "Health",
          "ID",
          "Image",
          "Name",
          "Names",
          "Ports",
          "Project",
          "Service",
          "State",
          "Status");

  private static final Pattern ACTION = Pattern.compile("\\{\\{\\s*(.*?)\\s*}}");

  private ContainerTable() {}

  /** Returns whether a service has been stopped, or has exited for good. */
  public static boolean isStopped(ProjectObject workload) {
    return ServiceStopper.isStopped(workload) || ServiceStatus.isFinished(workload);
  }

  /**
   * Returns a row for each pod, and one for each stopped service that has none.
   *
   * @param services all if empty
   */
  public static List<JsonObject> rows(ProjectClient client, List<String> services, Instant now) {
    List<JsonObject> rows = new ArrayList<>();
    Map<String, ProjectObject> workloads = client.workloads();
    Map<String, ProjectObject> withoutPods = new TreeMap<>(workloads);
    for (ServicePod pod : ServicePod.list(client, services)) {
      withoutPods.remove(pod.pod().service());
      String health =
          health(pod.pod(), pod.state(), startPeriod(workloads.get(pod.pod().service())), now);
      List<String> ports = ServiceTable.addresses(client, pod.pod());
      rows.add(row(pod.pod(), pod.state(), health, client.project(), ports));
    }
    JsonObject stopped = JsonObject.of("terminated", new JsonObject());
    withoutPods.values().stream()
        .filter(workload -> services.isEmpty() || services.contains(workload.name()))
        .filter(ContainerTable::isStopped)
        .forEach(workload -> rows.add(row(workload, stopped, "", client.project(), List.of())));
    return rows;
  }

  /** Describes a pod, or a workload that has none. */
  static JsonObject row(
      ProjectObject object, JsonObject state, String health, String project, List<String> ports) {
    List<JsonObject> containers = object.objects("spec", "containers");
    JsonObject container =
        (containers.isEmpty()
                ? object.objects("spec", "template", "spec", "containers")
                : containers)
            .getFirst();
    long failed = object.condition("Failed", "True").isPresent() ? 1 : 0;
    long code = state.objectOrEmpty("terminated").integer("exitCode", failed);
    String name;
    String status;
    if (state.has("running")) {
      name = "running";
      status = health.isEmpty() ? "Up" : "Up (" + health.replace("start", "health: start") + ")";
    } else if (state.has("terminated")) {
      name = "exited";
      status = "Exited (" + code + ")";
    } else if (state.objectOrEmpty("waiting").string("reason", "").equals("CrashLoopBackOff")) {
      name = "restarting";
      status = "Restarting";
    } else {
      name = "created";
      status = "Created";
    }
    return JsonObject.of("ExitCode", code, "Health", health, "ID", object.name())
        .put("Image", container.string("image", ""))
        .put("Name", object.name())
        .put("Names", object.name())
        .put("Ports", String.join(", ", ports))
        .put("Project", project)
        .put("Service", object.service())
        .put("State", name)
        .put("Status", status);
  }

  private static Duration startPeriod(@Nullable ProjectObject workload) {
    String seconds =
        workload == null
            ? ""
            : workload.text("metadata", "annotations", ObjectNames.START_PERIOD_ANNOTATION);
    return Duration.ofSeconds(seconds.matches("[0-9]{1,9}") ? Long.parseLong(seconds) : 0);
  }

  /**
   * A pod's status does not count failed probes. So a container that is not ready is unhealthy once
   * it has had the time for all retries, after its start period or after it has been ready.
   */
  static String health(ProjectObject pod, JsonObject state, Duration startPeriod, Instant now) {
    JsonObject probe = pod.objects("spec", "containers").getFirst().objectAt("readinessProbe");
    String started = state.stringOrEmpty("running", "startedAt");
    if (probe == null || started.isEmpty()) {
      return "";
    }
    if (pod.condition("ContainersReady", "True").isPresent()) {
      return "healthy";
    }
    long start = Instant.parse(started).getEpochSecond();
    long lastRetry =
        start + probe.integer("periodSeconds", 0) * probe.integer("failureThreshold", 0);
    boolean wasHealthy =
        pod.condition("ContainersReady", "False")
            .map(condition -> condition.string("lastTransitionTime"))
            .filter(time -> Instant.parse(time).getEpochSecond() >= lastRetry)
            .isPresent();
    return wasHealthy || now.minus(startPeriod).getEpochSecond() > lastRetry
        ? "unhealthy"
        : "starting";
  }

  /**
   * Formats rows as JSON lines, or with a template whose actions are fields.
   *
   * @param format "json", or a template that may start with "table"
   */
  public static String format(List<JsonObject> rows, String format) {
    boolean table = format.startsWith("table");
    String template =
        format.equals("json")
            ? "{{json .}}"
            : (table ? format.substring("table".length()).strip() : format)
                .replace("\\t", "\t")
                .replace("\\n", "\n");
    String header = expand(template, ContainerTable::header);
    List<String> lines = new ArrayList<>(table ? List.of(header) : List.of());
    rows.forEach(row -> lines.add(expand(template, action -> value(row, action))));
    return table
        ? new TableFormatter()
            .align(lines.stream().map(line -> List.of(line.split("\t", -1))).toList())
        : lines.stream().map(line -> line + "\n").collect(Collectors.joining());
  }

  private static String expand(String template, Function<String, String> values) {
    return ACTION
        .matcher(template)
        .replaceAll(action -> Matcher.quoteReplacement(values.apply(action.group(1))));
  }

  private static String header(String action) {
    if (!action.equals("json .")
        && FIELDS.stream().noneMatch(field -> action.equals("." + field))) {
      throw new ComposeException(
          "--format: {{%s}} is not supported; use json, or the fields %s"
              .formatted(action, String.join(", ", FIELDS)));
    }
    return action.substring(1).toUpperCase(Locale.ROOT);
  }

  private static String value(JsonObject row, String action) {
    return action.startsWith(".")
        ? String.valueOf(row.get(action.substring(1)))
        : new String(Json.write(row), UTF_8);
  }
}
