package kontiki.orchestrator.cli.problems.checks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Follows the dependencies of problems to their root causes. Pure, and linear in their number. */
public final class RootCauseResolver {
  private RootCauseResolver() {}

  /** Returns a list for each root cause, which starts with it. Each problem is in exactly one. */
  public static List<List<Problem>> group(List<Problem> problems) {
    int[] roots = roots(problems);
    Map<Object, List<Problem>> groups = new LinkedHashMap<>();
    for (boolean isRoot : List.of(true, false)) {
      for (int i = 0; i < roots.length; i++) {
        if ((roots[i] == i) == isRoot) {
          Problem root = problems.get(roots[i]);
          Object key =
              root.diagnosis().key().isEmpty() ? root.replicaKey() : root.diagnosis().key();
          groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(problems.get(i));
        }
      }
    }
    return List.copyOf(groups.values());
  }

  /**
   * Removes the accepted problems and their symptoms. A tenant cannot accept the effects on other
   * namespaces or on the cluster, so those stay.
   */
  static List<Problem> without(Predicate<Problem> isAccepted, List<Problem> problems) {
    int[] roots = roots(problems);
    return IntStream.range(0, roots.length)
        .filter(i -> {
          Problem root = problems.get(roots[i]);
          return !isAccepted.test(problems.get(i))
              && !(isAccepted.test(root)
                  && List.of("", problems.get(i).object().namespace())
                      .contains(root.object().namespace()));
        })
        .mapToObj(problems::get)
        .toList();
  }

  private static int[] roots(List<Problem> problems) {
    int[] causes = directCauses(problems);
    int[] roots = IntStream.range(0, causes.length).map(_ -> -1).toArray();
    // Of a cycle, such as two applications that need each other, a Service is the least useful
    // part.
    Comparator<Integer> usefulFirst =
        Comparator.comparing((Integer i) -> problems.get(i).object().type().equals("Service"))
            .thenComparing(i -> i);
    for (int start = 0; start < roots.length; start++) {
      Set<Integer> path = new LinkedHashSet<>();
      int at = start;
      while (roots[at] < 0 && path.add(at)) {
        at = causes[at];
      }
      int last = at;
      int root =
          roots[last] >= 0
              ? roots[last]
              : path.stream().dropWhile(i -> i != last).min(usefulFirst).orElseThrow();
      path.forEach(i -> roots[i] = root);
    }
    return roots;
  }

  /** A problem without a cause is its own. */
  private static int[] directCauses(List<Problem> problems) {
    Map<Diagnosis.Dependency, Integer> positions = new HashMap<>();
    for (int i = 0; i < problems.size(); i++) {
      Problem problem = problems.get(i);
      positions.putIfAbsent(new Diagnosis.Dependency(problem.object(), problem.name()), i);
      // An object with a setting that has no effect, or without a backup, still works.
      if (!problem.name().equals(SettingChecks.NAME)
          && !problem.name().equals(BackupChecks.NAME)
          && problem.severity() != Problem.Severity.INFO) {
        positions.putIfAbsent(new Diagnosis.Dependency(problem.object(), ""), i);
      }
    }
    return IntStream.range(0, problems.size())
        .map(i ->
            problems.get(i).diagnosis().dependencies().stream()
                .mapToInt(one -> positions.getOrDefault(one, i))
                .filter(cause -> cause != i)
                .findFirst()
                .orElse(i))
        .toArray();
  }
}
