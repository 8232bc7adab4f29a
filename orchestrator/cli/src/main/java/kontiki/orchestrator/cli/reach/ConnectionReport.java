package kontiki.orchestrator.cli.reach;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The result of {@code ctl reach} and of the route {@code reach}. */
public record ConnectionReport(
    String from, String to, Verdict verdict, String summary, List<Step> steps) {
  /** Whether the client reaches the destination. Text and JSON have the name in lower case. */
  public enum Verdict {
    REACHABLE,
    UNKNOWN,
    PARTIAL,
    BLOCKED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Whether a step lets connections through. Text and JSON have the name in lower case. */
  public enum Result {
    PASSED,
    UNKNOWN,
    PARTIAL,
    BLOCKED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** One step of the connection. */
  public record Step(
      String name, Result result, String message, @Nullable String fix, List<Subject> objects) {}

  /** An object that a step is about. The namespace is empty if it has none. */
  public record Subject(String apiVersion, String kind, String namespace, String name) {}
}
