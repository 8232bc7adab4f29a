package kontiki.node.proxy.input;

import java.util.List;

/** The result of translating API objects, with a problem for everything that was skipped. */
public record Translation<T>(T result, List<Problem> problems) {
  public Translation {
    problems = List.copyOf(problems);
  }
}
