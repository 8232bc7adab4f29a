package kontiki.node.proxy.input;

import java.util.List;

/** The result of translating API objects, with a problem for everything that was skipped. */
public record ProxyTranslation<T>(T result, List<ObjectProblem> problems) {
  public ProxyTranslation {
    problems = List.copyOf(problems);
  }
}
