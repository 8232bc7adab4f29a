package kontiki.orchestrator.apiserver.http;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The attributes of a request, parsed from its method, path and query alone.
 *
 * @param resourceRequest whether it is for an API resource; if not, only the verb and path are set
 * @param verb get, list, watch, create, update, patch, delete or deletecollection for resources;
 *     otherwise the method in lower case
 * @param group empty for the core group
 * @param namespace empty for cluster-wide requests
 * @param name empty for collections
 */
public record RequestInfo(
    String path,
    boolean resourceRequest,
    String verb,
    String group,
    String version,
    String namespace,
    String resource,
    String subresource,
    String name) {

  private static final Set<String> NAMESPACE_SUBRESOURCES = Set.of("status", "finalize");
  private static final String LOG_SEARCH_PREFIX = "/logsearch/";
  private static final Pattern LOG_SEARCH =
      Pattern.compile("/logsearch/v1(?:/namespaces/([^/]+))?/(logs|events)");
  private static final String POD_FACTS_PREFIX = "/podfacts/";
  private static final Pattern POD_FACTS =
      Pattern.compile("/podfacts/v1/namespaces/([^/]+)/pods/([^/]+)");
  private static final String DELETED_VOLUMES_PREFIX = "/deletedvolumes/";
  private static final Pattern DELETED_VOLUMES =
      Pattern.compile("/deletedvolumes/v1(?:/namespaces/([^/]+))?");

  private static final String VOLUME_USAGE_PREFIX = "/volumeusage/";
  private static final Pattern VOLUME_USAGE =
      Pattern.compile("/volumeusage/v1(?:/namespaces/([^/]+))?");

  private static RequestInfo path(String method, String path) {
    return new RequestInfo(path, false, method.toLowerCase(Locale.ROOT), "", "", "", "", "", "");
  }

  /** Parses a request as {@code k8s.io/apiserver/pkg/endpoints/request.RequestInfoFactory} does. */
  public static RequestInfo parse(String method, String path, QueryParameters query) {
    if (path.startsWith(LOG_SEARCH_PREFIX)) {
      return logSearch(method, path, query);
    }
    if (path.startsWith(DELETED_VOLUMES_PREFIX)) {
      return deletedVolumes(method, path);
    }
    if (path.startsWith(VOLUME_USAGE_PREFIX)) {
      return volumeUsage(method, path);
    }
    if (path.startsWith(POD_FACTS_PREFIX)) {
      return podFacts(method, path);
    }
    List<String> parts = new ArrayList<>(Arrays.asList(path.split("/", -1)));
    parts.removeFirst();
    parts.removeIf(String::isEmpty);
    boolean legacy = !parts.isEmpty() && parts.getFirst().equals("api");
    boolean grouped = !parts.isEmpty() && parts.getFirst().equals("apis");
    int head = legacy ? 2 : 3;
    if (!(legacy || grouped) || parts.size() <= head) {
      return path(method, path);
    }
    String group = legacy ? "" : parts.get(1);
    String version = parts.get(head - 1);
    List<String> tail = parts.subList(head, parts.size());
    boolean watchPath = tail.getFirst().equals("watch");
    if (watchPath) {
      tail = tail.subList(1, tail.size());
      if (tail.isEmpty()) {
        return path(method, path);
      }
    }
    Target target = target(tail);
    String verb = verb(method, target.name(), watchPath, query);
    String name = target.name();
    if (name.isEmpty() && (verb.equals("list") || verb.equals("watch"))) {
      name = query.nameInFieldSelector();
    }
    return new RequestInfo(
        path,
        true,
        verb,
        group,
        version,
        target.namespace(),
        target.resource(),
        target.subresource(),
        name);
  }

  /**
   * Log search is authorized, audited and classified as a request for {@code pods/log}, and event
   * search as a list of events.
   */
  private static RequestInfo logSearch(String method, String path, QueryParameters query) {
    Matcher parts = LOG_SEARCH.matcher(path);
    if (!parts.matches()) {
      return path(method, path);
    }
    String namespace = Objects.requireNonNullElse(parts.group(1), "");
    if (parts.group(2).equals("events")) {
      return method.equals("GET")
          ? new RequestInfo(path, true, "list", "", "v1", namespace, "events", "", "")
          : path(method, path);
    }
    String verb = method.toLowerCase(Locale.ROOT);
    return new RequestInfo(path, true, verb, "", "v1", namespace, "pods", "log", query.get("pod"));
  }

  /**
   * Deleted volumes are listed with the right to list PVCs. A purge and an undo need the right to
   * delete PVCs, because the data that an undo replaces expires.
   */
  private static RequestInfo deletedVolumes(String method, String path) {
    Matcher parts = DELETED_VOLUMES.matcher(path);
    if (!parts.matches() || !List.of("GET", "DELETE", "POST").contains(method)) {
      return path(method, path);
    }
    String verb = method.equals("GET") ? "list" : "delete";
    String namespace = Objects.requireNonNullElse(parts.group(1), "");
    return new RequestInfo(path, true, verb, "", "v1", namespace, "persistentvolumeclaims", "", "");
  }

  /** The usage of volumes is read with the right to list PVCs. */
  private static RequestInfo volumeUsage(String method, String path) {
    Matcher parts = VOLUME_USAGE.matcher(path);
    if (!parts.matches() || !method.equals("GET")) {
      return path(method, path);
    }
    String namespace = Objects.requireNonNullElse(parts.group(1), "");
    return new RequestInfo(
        path, true, "list", "", "v1", namespace, "persistentvolumeclaims", "", "");
  }

  /** The facts of a pod need the right to read its logs. */
  private static RequestInfo podFacts(String method, String path) {
    Matcher parts = POD_FACTS.matcher(path);
    return parts.matches() && method.equals("GET")
        ? new RequestInfo(
            path, true, "get", "", "v1", parts.group(1), "pods", "log", parts.group(2))
        : path(method, path);
  }

  public boolean isForPodFacts() {
    return resourceRequest && path.startsWith(POD_FACTS_PREFIX);
  }

  public boolean isForVolumeUsage() {
    return resourceRequest && path.startsWith(VOLUME_USAGE_PREFIX);
  }

  public boolean isForDeletedVolumes() {
    return resourceRequest && path.startsWith(DELETED_VOLUMES_PREFIX);
  }

  public boolean isLogSearch() {
    return resource.equals("pods") && path.startsWith(LOG_SEARCH_PREFIX);
  }

  public boolean isEventSearch() {
    return resource.equals("events") && path.startsWith(LOG_SEARCH_PREFIX);
  }

  /** Whether the route authorizes each namespace itself, in place of the handler chain. */
  boolean isAuthorizedPerNamespace() {
    return namespace.isEmpty() && (isEventSearch() || (isLogSearch() && verb.equals("get")));
  }

  private record Target(String namespace, String resource, String name, String subresource) {}

  private static Target target(List<String> tail) {
    String namespace = "";
    List<String> parts = tail;
    if (parts.getFirst().equals("namespaces") && parts.size() > 1) {
      namespace = parts.get(1);
      if (parts.size() > 2 && !NAMESPACE_SUBRESOURCES.contains(parts.get(2))) {
        parts = parts.subList(2, parts.size());
      }
    }
    String resource = parts.getFirst();
    String name = parts.size() > 1 ? parts.get(1) : "";
    String subresource = parts.size() > 2 ? parts.get(2) : "";
    return new Target(namespace, resource, name, subresource);
  }

  private static String verb(String method, String name, boolean watchPath, QueryParameters query) {
    return switch (method) {
      case "GET", "HEAD" -> {
        if (watchPath || (name.isEmpty() && query.isTrue("watch"))) {
          yield "watch";
        }
        yield name.isEmpty() ? "list" : "get";
      }
      case "POST" -> "create";
      case "PUT" -> "update";
      case "PATCH" -> "patch";
      case "DELETE" -> name.isEmpty() ? "deletecollection" : "delete";
      default -> method.toLowerCase(Locale.ROOT);
    };
  }

  public boolean isMutating() {
    return switch (verb) {
      case "get", "list", "watch", "head", "options" -> false;
      default -> true;
    };
  }

  /** Returns whether the request may stay open indefinitely. */
  public boolean isLongRunning() {
    return verb.equals("watch")
        || switch (subresource) {
          case "log", "exec", "attach", "portforward", "proxy" -> true;
          default -> false;
        };
  }
}
