package kontiki.orchestrator.apiserver.authentication;

import java.util.List;

/** Whether anonymous requests are accepted, and on which paths. No paths means all paths. */
public record AnonymousAccess(boolean enabled, List<String> paths) {
  public static final AnonymousAccess ENABLED = new AnonymousAccess(true, List.of());
  public static final AnonymousAccess DISABLED = new AnonymousAccess(false, List.of());

  public AnonymousAccess {
    paths = List.copyOf(paths);
  }

  boolean allows(String path) {
    return enabled && (paths.isEmpty() || paths.contains(path));
  }
}
