package kontiki.orchestrator.cli.problems.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.process.RuntimeStartErrors;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.cli.client.PodTemplates;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;

/** Reduces an API object to what the checks read. It keeps no value of a Secret or of env. */
public final class ObjectTrimmer {
  /** The field of a CRD that says why its objects cannot be converted. */
  public static final String CONVERSION_ERROR = "conversionError";

  /** A field added to a pod: what its node has observed. */
  public static final String FACTS = "facts";

  /** The field that a scan adds to the facts of a container, from its log. */
  public static final String REPEATED_ERROR = "repeatedError";

  /** A field added to the metadata: the names of the problems that an annotation accepts. */
  static final String ACCEPTED = "acceptedProblems";

  static final Set<String> LOCALHOST = Set.of("localhost", "127.0.0.1");

  /** A field added to a pod or template: the hosts and ports that its env and commands name. */
  static final String ADDRESSES = "addresses";

  /** A field added to a TLS Secret: the validity and DNS names of its certificate. */
  static final String CERTIFICATE = "certificate";

  /** A field added to a custom resource: the name of its CRD. */
  static final String RESOURCE = "resource";

  /** A field added to the metadata of a ConfigMap or Secret: the keys that managedFields lists. */
  static final String KEYS = "keys";

  private static final int MAX_KEYS = 32;
  private static final int MAX_ADDRESSES = 8;
  private static final int DNS_NAME_SAN = 2;
  private static final Pattern HOST_VARIABLE = Pattern.compile("(_|^PG)(HOST|ADDR|ADDRESS)$");
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?:\\b(?:https?|grpc|tcp|postgres|postgresql|mysql|redis|amqp|mongodb|nats)://(?:\\S{0,128}@)?+|\\b(?:nslookup|nc)(?:"
              + " -\\w+(?: \\d+)?){0,4} )(127\\.0\\.0\\.1|[a-z][a-z0-9.-]{0,252}+)(?:[:"
              + " ](\\d{1,5}))?(?=$|[\\s/?;,\"')])");
  private static final Set<String> CUSTOM_STATUS =
      Set.of(
          "conditions",
          "listeners",
          "parents",
          "ancestors",
          "phase",
          "state",
          "health",
          "error",
          "message",
          "reason");

  private ObjectTrimmer() {}

  /** Changes the item, and sets its kind to the {@link ObjectName#type}. */
  public static JsonObject trim(String type, String plural, JsonObject item) {
    ObjectView view = new ObjectView(item.put("kind", type));
    JsonObject metadata = item.ensureObject("metadata");
    if (type.equals("ConfigMap") || type.equals("Secret")) {
      List<String> keys =
          view.list("metadata", "managedFields").stream()
              .flatMap(entry ->
                  Stream.of("f:data", "f:binaryData", "f:stringData")
                      .flatMap(field -> entry.at("fieldsV1", field).json().keys().stream()))
              .filter(key -> key.startsWith("f:"))
              .map(key -> key.substring(2))
              .distinct()
              .toList();
      metadata.putUnlessNull(KEYS, keys.size() > MAX_KEYS ? null : JsonArray.copyOf(keys));
    }
    metadata.objects("managedFields").forEach(entry -> entry.remove("fieldsV1"));
    SettingChecks.addTo(view);
    BackupChecks.addTo(view);
    String accepted = view.text("metadata", "annotations", "kontiki.io/accepted-problems");
    metadata.putUnlessNull(
        ACCEPTED,
        accepted.isEmpty()
            ? null
            : JsonArray.copyOf(List.of(accepted.strip().split("\\s*+,\\s*+", MAX_KEYS))));
    if (type.equals("PersistentVolumeClaim")) {
      Set<String> kept = Set.of(BackupCoverage.LAST_GOOD_COPY, BackupChecks.PROBLEM);
      metadata.put("annotations", only(metadata.objectOrEmpty("annotations"), kept));
    } else if (!type.equals("Node")) {
      metadata.remove("annotations");
    }
    String group = view.reference().customGroup();
    if (!group.isEmpty()) {
      JsonObject spec = item.objectOrEmpty("spec");
      return JsonObject.of(
          "kind",
          type,
          RESOURCE,
          plural + "." + group,
          "metadata",
          metadata,
          "spec",
          type.endsWith(RouteChecks.GATEWAY_API) ? spec : only(spec, Set.of("suspend", "paused")),
          "status",
          only(item.objectOrEmpty("status"), CUSTOM_STATUS));
    }
    switch (type) {
      case "Secret" -> {
        String pem = item.stringAt("data", "tls.crt");
        return only(item, Set.of("kind", "metadata"))
            .putUnlessNull(CERTIFICATE, pem == null ? null : certificate(pem));
      }
      case "CustomResourceDefinition" -> item.remove("spec");
      case "Event" -> {
        // A probe's command expands only values that are in the spec.
        if (!view.text("reason").equals("Unhealthy")) {
          replaceCommand(view, "...");
        }
      }
      case "Node" -> item.ensureObject("status").remove("images");
      // A workload's template stands for its healthy pods.
      case "Pod" ->
          trimPod(
              view,
              !view.ownerReference().exists()
                  || !view.isReady()
                  || view.list("status", "containerStatuses").stream()
                      .anyMatch(one -> one.number("restartCount") > 0));
      default -> trimWorkload(view);
    }
    return item;
  }

  private static JsonObject only(JsonObject object, Set<String> fields) {
    JsonObject kept = new JsonObject();
    fields.forEach(field -> kept.putUnlessNull(field, object.get(field)));
    return kept;
  }

  private static void trimWorkload(ObjectView workload) {
    JsonObject template = PodTemplates.of(workload.json());
    if (!template.isEmpty()) {
      JsonObject spec = workload.json().ensureObject("spec");
      List.of("template", "jobTemplate").forEach(spec::remove);
      if (!workload.ownerReference().text("kind").equals("Deployment")) {
        template.ensureObject("metadata").remove("annotations");
        spec.put("template", template);
        trimPod(workload, true);
      }
    }
  }

  private static void trimPod(ObjectView object, boolean withAddresses) {
    JsonObject spec = object.template().json().ensureObject("spec");
    if (spec.has("nodeName")) {
      List.of("affinity", "tolerations").forEach(spec::remove);
    }
    if (withAddresses && !spec.has("hostAliases")) {
      object
          .template()
          .json()
          .put(
              ADDRESSES,
              JsonArray.copyOf(
                  object.containers().stream()
                      .flatMap(ObjectTrimmer::addresses)
                      .distinct()
                      .limit(MAX_ADDRESSES)
                      .toList()));
    }
    ContainerView.of(object).forEach(ObjectTrimmer::hideExpandedCommand);
    for (ObjectView container : object.containers()) {
      boolean mayFail = withAddresses && !object.text("status", "phase").equals("Succeeded");
      if (mayFail) {
        CommandFacts.addTo(container);
      }
      List.of("args", "command").forEach(container.json()::remove);
      if (mayFail && object.isPod()) {
        container.list("env").forEach(env -> env.json().remove("value"));
      } else {
        container
            .json()
            .ensureList("volumeMounts")
            .removeIf(one -> one instanceof JsonObject mount && !mount.has("subPath"));
        container
            .json()
            .ensureList("env")
            .removeIf(one -> one instanceof JsonObject env && !env.has("valueFrom"));
      }
    }
  }

  /** Shows the program as the spec has it, because a variable's value may come from a Secret. */
  private static void hideExpandedCommand(ContainerView container) {
    Stream.of("command", "args")
        .flatMap(field -> container.spec().json().strings(field).stream())
        .findFirst()
        .filter(program -> program.contains("$("))
        .ifPresent(program ->
            Stream.of(
                    container.state("waiting"),
                    container.state("terminated"),
                    container.status().at("lastState", "terminated"))
                .forEach(state -> replaceCommand(state, program)));
  }

  private static void replaceCommand(ObjectView holder, String replacement) {
    String message = holder.text("message");
    if (!message.isEmpty()) {
      holder.json().put("message", RuntimeStartErrors.replaceCommand(message, replacement));
    }
  }

  private static Stream<JsonObject> addresses(ObjectView container) {
    Stream<String> values =
        container.list("env").stream()
            .map(env ->
                (HOST_VARIABLE.matcher(env.text("name")).find() ? "tcp://" : "")
                    + env.text("value"));
    Stream<String> commands =
        Stream.of(
                container.json().strings("command"),
                container.json().strings("args"),
                container.at("readinessProbe", "exec").json().strings("command"))
            .map(words -> String.join(" ", words));
    return Stream.concat(values, commands)
        .flatMap(text -> MessageRule.matcher(ADDRESS, text).useAnchoringBounds(false).results())
        .map(match -> JsonObject.of("host", match.group(1)).putUnlessNull("port", match.group(2)));
  }

  private static JsonObject certificate(String base64) {
    try {
      // The chain may be in any order.
      X509Certificate leaf =
          Collections.min(
              Pem.foreignCertificates(
                  new String(Base64.getDecoder().decode(base64), UTF_8), "tls.crt"),
              Comparator.comparing(one -> one.getBasicConstraints() >= 0));
      List<String> names =
          Stream.ofNullable(leaf.getSubjectAlternativeNames())
              .flatMap(Collection::stream)
              .filter(san -> san.getFirst().equals(DNS_NAME_SAN))
              .map(san -> san.get(1).toString().toLowerCase(Locale.ROOT))
              .toList();
      return JsonObject.of(
          "notBefore",
          Timestamps.seconds(leaf.getNotBefore().toInstant()),
          "notAfter",
          Timestamps.seconds(leaf.getNotAfter().toInstant()),
          "names",
          JsonArray.copyOf(names));
    } catch (CertificateException | PkiException | IllegalArgumentException e) {
      return JsonObject.of("invalid", true);
    }
  }
}
