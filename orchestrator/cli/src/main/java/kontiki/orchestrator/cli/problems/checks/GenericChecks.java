package kontiki.orchestrator.cli.problems.checks;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports failing conditions and current warnings of the objects that no other check explains. */
record GenericChecks(SnapshotIndex index, Findings found) {
  private static final String CONDITION = "KubeConditionFailing";

  /** Their state is checked in full, so a warning without a problem is about the past. */
  private static final Set<String> FULLY_CHECKED =
      Set.of(
          "Deployment",
          "ReplicaSet",
          "ReplicationController",
          "Job",
          "HorizontalPodAutoscaler",
          "APIService",
          "Namespace");

  private static final Set<String> MUST_BE_TRUE =
      Set.of(
          "Ready",
          "Available",
          "Healthy",
          "Synced",
          "Reconciled",
          "Succeeded",
          "Valid",
          "Accepted",
          "Programmed",
          "ResolvedRefs",
          "NamesAccepted",
          "Established");
  private static final Pattern MUST_BE_FALSE =
      Pattern.compile(
          "(?!No[A-Z])\\w*(Stalled|Degraded|Failed|Failure|Error|Conflicted|Problem|Deadlock|Unhealthy)|ReadonlyFilesystem|InvalidSpec");
  private static final Pattern IN_PROGRESS =
      Pattern.compile(
          "(?i)progress|pending|creating|provisioning$|reconciling|initializing|starting|updating|upgrading|issuing|waiting");
  private static final Set<String> FAILED_PHASES =
      Set.of("failed", "failure", "error", "errored", "degraded", "unhealthy", "invalid");

  /** Warnings about a spec, which are not repeated often, although their cause lasts. */
  private static final Set<String> LASTING =
      Set.of(
          "Blocked",
          "BackendUnavailable",
          "HostConflict",
          "PathConflict",
          "ClassNotServed",
          "InvalidCertificate",
          "Rejected",
          "PolicyNotApplied",
          "ServiceNotProxied",
          "InvalidSourceRanges",
          "UnknownTimeZone",
          "UnparseableSchedule");

  /** Warnings that healthy objects have, or whose state another check reads. */
  private static final Set<String> IGNORED =
      Set.of(
          "Unhealthy",
          "ProbeWarning",
          "BackOff",
          "FailedScheduling",
          "FailedCreate",
          "DNSConfigForming",
          "AnnotationIgnored",
          "UsersIgnored",
          "InvalidSetting",
          "NodeNotReady",
          "InvalidDiskCapacity",
          "FailedToUpdateEndpoint",
          "FailedToUpdateEndpointSlices");

  private static final int MIN_REPEATS = 3;
  private static final Duration CURRENT = Duration.ofMinutes(2);
  private static final Pattern WORD = Pattern.compile("[a-z0-9][a-z0-9.-]*[a-z0-9]");

  void run() {
    List<ObjectView> objects =
        index.all().stream()
            .filter(one -> !FULLY_CHECKED.contains(one.kind()) && !found.has(one.reference()))
            .filter(one ->
                !one.isPod()
                    || (one.isReady()
                        && (index.lastWarning(one) != null
                            || one.condition("PodResizePending", "True").exists())))
            .filter(one -> one.at("status").exists() || index.lastWarning(one) != null)
            .filter(one ->
                !one.isTerminating()
                    && index.isOlder(one.created(), SnapshotIndex.SHORT_GRACE_PERIOD))
            // Dependents come before their owners, and Gateways before routes, whose cause they may
            // be.
            .collect(
                Collectors.groupingBy(
                    one -> one.at("spec").json().has("parentRefs") ? 1 : -index.owners(one).size(),
                    TreeMap::new,
                    Collectors.toList()))
            .values()
            .stream()
            .flatMap(List::stream)
            .toList();
    found.check(
        objects.stream(),
        one -> condition(one).or(() -> phase(one)).or(() -> warning(one)).ifPresent(found::add));
  }

  private Optional<Problem> condition(ObjectView object) {
    if (object.isTrue("spec", "suspend") || object.isTrue("spec", "paused")) {
      return Optional.empty();
    }
    return Stream.concat(
            Stream.of("listeners", "parents", "ancestors")
                .flatMap(list -> object.list("status", list).stream()),
            Stream.of(object.at("status")))
        .flatMap(part -> part.list("conditions").stream())
        .filter(one -> isFailing(object, one))
        .min(
            Comparator.comparing((ObjectView one) -> one.text("message").isEmpty())
                .thenComparing(
                    one -> Set.of("Ready", "Programmed", "Established").contains(one.text("type"))))
        .map(one -> {
          String type = one.text("type");
          String state =
              one.text("status").equals("True")
                  ? "reports " + type
                  : Set.of("Ready", "Available", "Healthy", "Accepted").contains(type)
                      ? "is not " + type.toLowerCase(Locale.ROOT)
                      : "reports " + type + "=False";
          return index.problem(
              CONDITION,
              object,
              one,
              diagnosis(object, state, one.explanation())
                  .withEvidence(
                      "condition " + type + "=" + one.text("status") + " " + one.text("reason")));
        });
  }

  private boolean isFailing(ObjectView object, ObjectView condition) {
    String type = condition.text("type");
    boolean failing =
        switch (condition.text("status")) {
          case "False" ->
              (MUST_BE_TRUE.contains(type) && !object.kind().equals("Node"))
                  || condition.text("reason").equals("SyncFailed");
          case "True" ->
              type.equals("PodResizePending") || MessageRule.matcher(MUST_BE_FALSE, type).matches();
          default -> false;
        };
    if (!failing
        || index.isOverBudget()
        || !index.tryCharge(object.namespace(), object.list("status", "conditions").size())) {
      return false;
    }
    long observed = condition.number("observedGeneration");
    boolean working =
        (observed > 0 && observed < object.number("metadata", "generation"))
            || object.condition("Reconciling", "True").exists()
            || MessageRule.matcher(IN_PROGRESS, condition.text("reason")).find();
    return index.isOlder(
        Objects.requireNonNullElse(condition.transition(), object.created()),
        working ? SnapshotIndex.GRACE_PERIOD : SnapshotIndex.SHORT_GRACE_PERIOD);
  }

  private Optional<Problem> phase(ObjectView object) {
    ObjectView status = object.at("status");
    String error = status.textOr("error", status.text("error", "message"));
    return Stream.of(
            status.text("phase"),
            status.text("state"),
            status.text("health", "status"),
            error.isEmpty() ? "" : "Error")
        .filter(one -> FAILED_PHASES.contains(one.toLowerCase(Locale.ROOT)))
        .findFirst()
        .map(one ->
            index
                .problem(
                    CONDITION,
                    object,
                    diagnosis(
                        object,
                        "is in the state " + one,
                        error.isEmpty()
                            ? status.at("health").textOr("message", status.explanation())
                            : error))
                .withReason(one));
  }

  private Optional<Problem> warning(ObjectView object) {
    return index
        .warnings(object)
        .filter(one -> isCurrent(object, one))
        .findFirst()
        .map(one -> {
          Diagnosis diagnosis = diagnosis(object, "has the warning " + one.reason(), one.message());
          if (LASTING.contains(one.reason()) && !one.message().isEmpty()) {
            diagnosis =
                diagnosis
                    .withText(
                        one.message(),
                        "correct the " + object.reference().kind() + ", or what it refers to")
                    .withEvidence("Warning event " + one.reason() + " at " + one.time());
          }
          Problem problem =
              index
                  .problem("KubeWarningEvent", object, diagnosis)
                  .withReason(one.reason())
                  .withWarning(one);
          return one.reason().equals("Blocked") ? problem.critical() : problem;
        });
  }

  /** An event stays after its cause is fixed, so any sign of a later change or success hides it. */
  private boolean isCurrent(ObjectView object, Problem.Warning warning) {
    Instant ready = object.condition("Ready", "True").transition();
    if (IGNORED.contains(warning.reason())
        || warning.time().isBefore(object.lastSpecChange())
        || (ready != null && !warning.time().isAfter(ready))
        || hasSucceeded(object, warning)) {
      return false;
    }
    if (!LASTING.contains(warning.reason())) {
      return warning.count() >= MIN_REPEATS && !index.isOlder(warning.time(), CURRENT);
    }
    return MessageRule.matcher(WORD, warning.message())
        .results()
        .map(word -> index.find(object.sibling("Secret", word.group())))
        .noneMatch(secret ->
            secret.lastSpecChange().isAfter(warning.time())
                || (secret.at(ObjectTrimmer.CERTIFICATE).exists()
                    && warning.message().contains("does not exist")));
  }

  private boolean hasSucceeded(ObjectView object, Problem.Warning warning) {
    return switch (warning.reason()) {
      case "ProvisioningFailed", "FailedBinding" -> object.text("status", "phase").equals("Bound");
      case "ClassNotServed", "SyncLoadBalancerFailed" ->
          !object.list("status", "loadBalancer", "ingress").isEmpty();
      // RouteChecks has checked the Services that have pods.
      case "BackendUnavailable" ->
          RouteChecks.backends(object).stream()
              .map(backend -> index.find(backend.service()))
              .allMatch(service ->
                  service.at("spec", "selector").exists()
                      || (service.exists() && warning.message().contains("does not exist"))
                      || service.lastSpecChange().isAfter(warning.time()));
      case "PathConflict" -> !sharesHost(object);
      default -> false;
    };
  }

  private boolean sharesHost(ObjectView ingress) {
    Set<String> hosts =
        ingress.list("spec", "rules").stream()
            .map(rule -> rule.text("host"))
            .collect(Collectors.toSet());
    return index.tryCharge(ingress.namespace(), index.ofKind("Ingress").size())
        && index.ofKind("Ingress").stream()
            .filter(other -> !other.reference().equals(ingress.reference()))
            .flatMap(other -> other.list("spec", "rules").stream())
            .anyMatch(rule -> hosts.contains(rule.text("host")));
  }

  private Diagnosis diagnosis(ObjectView object, String state, String message) {
    String kind = object.reference().kind();
    return new Diagnosis(
            "the " + kind + " " + state + (message.isEmpty() ? "" : ": " + message),
            "correct what the message names, or read the log of the controller for the " + kind)
        .causedByFirst(found.failingDependent(object).filter(_ -> !kind.equals("Node")).stream())
        .causedByFirst(RouteChecks.parents(object).filter(found::has));
  }
}
