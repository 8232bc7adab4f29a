package kontiki.orchestrator.compose.translate;

import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.orchestrator.objects.ComposeMetadata;

/** The names and labels of a project's objects. */
public final class ObjectNames {
  public static final String PROJECT_LABEL = ComposeMetadata.PROJECT;
  public static final String SERVICE_LABEL = "compose.kontiki.io/service";

  /** Marks the Job of a container that {@code run} has started. */
  public static final String ONE_OFF_LABEL = "compose.kontiki.io/one-off";

  /** Marks an object that connects its namespace to the project in the value. */
  public static final String PEER_LABEL = "compose.kontiki.io/peer";

  /** Distinguishes the pods of the current template from older ones. */
  public static final String TEMPLATE_HASH_ANNOTATION = "compose.kontiki.io/template-hash";

  /** Changes with a StatefulSet's PVC templates, to which the API server adds defaults. */
  public static final String PVC_TEMPLATES_HASH_ANNOTATION =
      "compose.kontiki.io/pvc-templates-hash";

  /** Increases when {@code up} replaces the pods of a service whose keys have not changed. */
  public static final String REVISION_ANNOTATION = "compose.kontiki.io/revision";

  /** The {@code start_period} of a workload's health check in seconds, which a probe lacks. */
  public static final String START_PERIOD_ANNOTATION = "compose.kontiki.io/start-period";

  /** The init container that copies an image's files into new volumes. */
  public static final String COPY_CONTAINER = "copy-image-files";

  private static final int MAX_LENGTH = 63;

  private ObjectNames() {}

  public static String namespace(String project) {
    return projectLabel(project).replaceAll("[_.]", "-");
  }

  /** A label's value cannot end with '_' or '-'. No project's name has the dot that this adds. */
  public static String projectLabel(String project) {
    return project.replaceFirst("(?<=[_-])$", ".x");
  }

  /** The inverse of {@link #projectLabel}. */
  public static String projectOfLabel(String value) {
    return value.replaceFirst("\\.x$", "");
  }

  /** Returns the name itself if it is an RFC 1035 label, or else a similar one that is. */
  public static String dnsLabel(String name) {
    String label =
        name.toLowerCase(Locale.ROOT)
            .replaceAll("[^a-z0-9]", "-")
            .replaceFirst("^(?![a-z])", "x-")
            .replaceFirst("-$", "-x");
    return label.length() <= MAX_LENGTH
        ? label
        : label.substring(0, MAX_LENGTH - 9) + "-" + hash(name);
  }

  public static String hash(String content) {
    return Sha256.hex(content).substring(0, 8);
  }

  /** Returns a label selector for the given services, or for the project if there are none. */
  public static String selector(String project, List<String> services) {
    String names = String.join(",", services.stream().map(ObjectNames::dnsLabel).toList());
    return PROJECT_LABEL
        + "="
        + projectLabel(project)
        + (services.isEmpty() ? "" : "," + SERVICE_LABEL + " in (" + names + ")");
  }

  /** Returns the object name for a volume, secret or config. */
  public static String resourceName(String name) {
    return Names.dnsSubdomain(name).isEmpty() ? name : dnsLabel(name);
  }
}
