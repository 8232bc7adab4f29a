package kontiki.orchestrator.cli.problems;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.orchestrator.cli.problems.checks.Diagnosis;
import kontiki.orchestrator.cli.problems.checks.DiskChecks;
import kontiki.orchestrator.cli.problems.checks.ObjectName;
import kontiki.orchestrator.cli.problems.checks.Problem;
import kontiki.orchestrator.cli.problems.checks.ProblemContext;
import kontiki.orchestrator.cli.problems.checks.ProblemFinder;
import kontiki.orchestrator.cli.problems.checks.RootCauseResolver;

/**
 * One entry of {@code ctl problems} and of the dashboard. The texts may contain what a tenant
 * wrote.
 *
 * @param groups the cause, and then its symptoms
 */
public record RootCause(List<ProblemGroup> groups, Diagnosis diagnosis, ProblemContext context) {
  private static final int MAX_TEXT_CHARS = 500;
  private static final Pattern SAFE_WORD = Pattern.compile("\\w[\\w.:/-]*");

  /**
   * Returns the critical ones first, and otherwise keeps the order. A cause outside the scope, such
   * as a node, is included if it has a symptom inside.
   */
  static List<RootCause> of(List<Problem> problems, ProblemFinder finder, ProblemScope scope) {
    Map<Problem.Severity, List<RootCause>> bySeverity =
        RootCauseResolver.group(problems).stream()
            .filter(same ->
                scope.object().isPresent() || same.stream().anyMatch(one -> isInScope(one, scope)))
            .map(same ->
                new RootCause(
                    ProblemGroup.of(same), same.getFirst().diagnosis(), finder.context(same)))
            .filter(one -> scope.object().map(one.context().involved()::contains).orElse(true))
            .collect(Collectors.groupingBy(RootCause::severity, TreeMap::new, Collectors.toList()));
    return bySeverity.values().stream().flatMap(List::stream).toList();
  }

  /** The control plane has its leases and settings in kube-system. */
  private static boolean isInScope(Problem problem, ProblemScope scope) {
    ObjectName object = problem.object();
    // A disk is checked only if it has a volume of these namespaces, or the cluster is checked.
    return scope.contains(object)
        || problem.name().equals(DiskChecks.FULL)
        || (scope.withCluster()
            && object.namespace().equals("kube-system")
            && List.of("Lease", "ConfigMap").contains(object.type()));
  }

  public ProblemGroup cause() {
    return groups.getFirst();
  }

  public List<ProblemGroup> symptoms() {
    return groups.subList(1, groups.size());
  }

  public ObjectName owner() {
    return cause().first().owner();
  }

  /** A cause is as severe as its worst symptom. */
  public Problem.Severity severity() {
    return Collections.min(groups.stream().map(one -> one.first().severity()).toList());
  }

  public String summary() {
    return sentence(diagnosis.summary());
  }

  public String nextStep() {
    return sentence(diagnosis.nextStep());
  }

  /** Returns the check's own evidence, or else what the status and the last warning add. */
  public List<String> evidence() {
    Problem problem = cause().first();
    List<String> lines = new ArrayList<>(diagnosis.evidence());
    Problem.Warning warning = problem.lastWarning();
    if (lines.isEmpty()) {
      lines.add(problem.cause());
      if (warning != null
          && !warning.reason().equals("BackOff")
          && !problem.cause().contains(warning.message().replaceFirst("^Error: ", ""))) {
        lines.add("event " + warning.reason() + ": " + warning.message());
      }
    }
    lines.addAll(context.observations());
    return lines.stream()
        .filter(line -> !diagnosis.summary().contains(line))
        .map(RootCause::oneLine)
        .toList();
  }

  /** Returns a command that shows more. It is empty if a name would not be safe in a shell. */
  public String command() {
    Problem problem = cause().first();
    ObjectName object = problem.object();
    Problem.LogSource log = problem.log();
    String target = object.type().toLowerCase(Locale.ROOT) + "/" + object.name();
    String namespace = object.namespace().isEmpty() ? "" : " -n " + object.namespace();
    if (log != null && log.job().isEmpty()) {
      return isSafe(log.pod()) && isSafe(log.container())
          ? "kontiki ctl logs %s%s -c %s%s"
              .formatted(log.pod(), namespace, log.container(), log.previous() ? " --previous" : "")
          : "";
    }
    String verb =
        log != null
            ? "logs --search "
            : problem.name().equals("KubePodUnschedulable") ? "why " : "describe ";
    return isSafe(target) ? "kontiki ctl " + verb + target + namespace : "";
  }

  private static boolean isSafe(String word) {
    return SAFE_WORD.matcher(word).matches();
  }

  private static String sentence(String text) {
    String line = oneLine(text);
    return Character.toUpperCase(line.charAt(0))
        + line.substring(1)
        + (line.endsWith(".") ? "" : ".");
  }

  private static String oneLine(String text) {
    boolean fits = text.codePointCount(0, text.length()) <= MAX_TEXT_CHARS;
    return (fits ? text : text.substring(0, text.offsetByCodePoints(0, MAX_TEXT_CHARS)) + "...")
        .strip()
        .replaceAll("\\s+", " ");
  }
}
