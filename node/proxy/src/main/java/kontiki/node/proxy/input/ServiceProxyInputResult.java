package kontiki.node.proxy.input;

import java.util.List;

/** The result of translating API objects, with a problem for everything that was skipped. */
public record ServiceProxyInputResult<T>(T result, List<ProxySkippedObjectWarning> problems) {
  public ServiceProxyInputResult {
    problems = List.copyOf(problems);
  }
}
