package kontiki.orchestrator.cli.problems.checks;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.settings.KubeDnsConfig;
import kontiki.orchestrator.objects.settings.SettingChecker;

/**
 * Reports the settings that Kontiki's components cannot use. It checks the objects themselves, so
 * the result does not depend on events, except for the gateway's.
 */
record SettingChecks(SnapshotIndex index, Findings found) {
  static final String NAME = "KontikiInvalidSetting";

  /** The gateway repeats these before they expire. */
  private static final Set<String> GATEWAY_REASONS = Set.of("AnnotationIgnored", "UsersIgnored");

  /** A field added to the metadata: what is wrong with the annotations and labels. */
  private static final String PROBLEMS = "settingProblems";

  /** A field added to that of an Ingress or its class: the annotations without their domain. */
  private static final String NAMES = "annotationNames";

  /** The only one of those whose value is kept. */
  private static final String AUTH_SECRET = "auth-secret";

  /** Every API server of Kontiki creates it. */
  static final ObjectName KONTIKI_ROLE =
      new ObjectName("ClusterRole", "", "kontiki:network-policies");

  /** Checks the annotations and labels, which is not possible once the object is trimmed. */
  static void addTo(ObjectView object) {
    JsonObject metadata = object.json().ensureObject("metadata");
    JsonObject annotations = metadata.objectOrEmpty("annotations");
    List<String> problems =
        SettingChecker.check(
            object.reference().kind(),
            SettingChecker.strings(annotations),
            SettingChecker.strings(object.labels()),
            object::json);
    metadata.putUnlessNull(PROBLEMS, problems.isEmpty() ? null : JsonArray.copyOf(problems));
    if (object.kind().startsWith("Ingress")) {
      annotations.forEach((key, value) -> {
        String name = key.substring(key.indexOf('/') + 1);
        metadata.ensureObject(NAMES).put(name, name.equals(AUTH_SECRET) ? value : "");
      });
    }
  }

  void run() {
    // In another cluster, other programs read these settings, and support more.
    if (!index.isMissing(KONTIKI_ROLE)) {
      found.check(index.all().stream().filter(one -> !one.isTerminating()), this::check);
    }
  }

  private void check(ObjectView object) {
    List<String> problems = new ArrayList<>(object.at("metadata").json().strings(PROBLEMS));
    if (object.kind().equals("ConfigMap")
        && object.namespace().equals(SettingChecker.NAMESPACE)
        && SettingChecker.CONFIG_MAPS.contains(object.name())) {
      problems.addAll(SettingChecker.checkConfigMap(object.json(), podsServeDns()));
    } else if (object.kind().equals("Ingress")) {
      index
          .warnings(object)
          .filter(one -> GATEWAY_REASONS.contains(one.reason()) && isCurrent(object, one))
          .map(Problem.Warning::message)
          .distinct()
          .forEach(problems::add);
    }
    for (String problem : problems) {
      Diagnosis diagnosis = new Diagnosis(problem, "correct or remove the setting");
      found.add(index.problem(NAME, object, diagnosis).withReason(problem).withWarning(null));
    }
  }

  private boolean podsServeDns() {
    return index.inNamespace("EndpointSlice", SettingChecker.NAMESPACE).stream()
        .filter(
            slice -> KubeDnsConfig.NAME.equals(slice.labels().get("kubernetes.io/service-name")))
        .anyMatch(slice -> !slice.list("endpoints").isEmpty());
  }

  /** Removing an annotation leaves no time in managedFields, so its name is looked for too. */
  private boolean isCurrent(ObjectView ingress, Problem.Warning warning) {
    ObjectView names = ingress.at("metadata", NAMES);
    ObjectView ingressClass =
        index.find(new ObjectName("IngressClass", "", ingress.text("spec", "ingressClassName")));
    ObjectView users = index.find(ingress.sibling("Secret", names.text(AUTH_SECRET)));
    return Stream.of(ingress, ingressClass, users)
            .noneMatch(one -> warning.time().isBefore(one.lastSpecChange()))
        && Stream.of(names, ingressClass.at("metadata", NAMES))
            .flatMap(one -> one.json().keys().stream())
            .anyMatch(warning.message()::contains);
  }
}
