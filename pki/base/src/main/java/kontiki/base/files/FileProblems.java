package kontiki.base.files;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.base.Internal;
import org.jspecify.annotations.Nullable;

/**
 * The annotations in which components list what is wrong in their configuration files, one problem
 * a line: on the Node, or for an API server on its Lease. Many users can read them, so a problem
 * must not quote a secret.
 */
@Internal
public final class FileProblems {
  /** The name of the component follows. */
  public static final String PREFIX = "problems.kontiki.io/";

  /** The directory in a kubelet's root whose files have the problems that the supervisor found. */
  public static final String HOST_DIRECTORY = "host-problems";

  public static final int MAX_PROBLEMS = 10;
  private static final int MAX_LENGTH = 400;

  private FileProblems() {}

  /** Returns the first problems, each as one short line of printable ASCII. */
  public static List<String> bounded(Collection<String> problems) {
    return problems.stream()
        .map(one -> one.length() > MAX_LENGTH ? one.substring(0, MAX_LENGTH - 3) + "..." : one)
        .map(one -> one.replaceAll("\\s+", " ").replaceAll("[^ -~]", "?"))
        .distinct()
        .limit(MAX_PROBLEMS)
        .toList();
  }

  /** Returns the value of the annotation, or null if there are no problems. */
  public static @Nullable String value(Collection<String> problems) {
    return problems.isEmpty() ? null : String.join("\n", bounded(problems));
  }

  /** Returns a merge patch for an object with these annotations, or empty if they are current. */
  public static Optional<Map<String, Object>> patch(
      Map<String, String> annotations, String component, Collection<String> problems) {
    Map<String, @Nullable String> change = new HashMap<>();
    change.put(PREFIX + component, value(problems));
    return Objects.equals(annotations.get(PREFIX + component), value(problems))
        ? Optional.empty()
        : Optional.of(Map.of("metadata", Map.of("annotations", change)));
  }
}
