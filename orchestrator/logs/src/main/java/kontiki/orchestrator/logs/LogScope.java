package kontiki.orchestrator.logs;

import java.util.Map;

/**
 * The namespaces that a caller may search. The API server decides it; a client cannot set it.
 *
 * @param all every namespace, deleted ones included
 * @param uids otherwise, the required UID for each namespace name, or {@link #ANY_UID}
 */
public record LogScope(boolean all, Map<String, String> uids) {
  public static final String ANY_UID = "*";
  public static final LogScope ALL = new LogScope(true, Map.of());

  public LogScope {
    uids = Map.copyOf(uids);
  }

  public static LogScope of(Map<String, String> uids) {
    return new LogScope(false, uids);
  }

  /** A log with an unknown (empty) namespace UID is only in a scope that accepts any UID. */
  public boolean includes(String namespace, String namespaceUid) {
    String required = all ? ANY_UID : uids.get(namespace);
    return ANY_UID.equals(required) || (!namespaceUid.isEmpty() && namespaceUid.equals(required));
  }
}
