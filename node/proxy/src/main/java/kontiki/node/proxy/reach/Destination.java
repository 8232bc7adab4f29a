package kontiki.node.proxy.reach;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.UserText;
import org.jspecify.annotations.Nullable;

/** What a client connects to. A port of 0 means that none was given. */
public sealed interface Destination {
  /**
   * A DNS name in lower case, or an IP address.
   *
   * @param scheme http, https, or empty for other protocols
   * @param path with the query
   */
  record Host(String name, int port, String scheme, String path) implements Destination {}

  /** A Service, a pod or a workload. */
  record Named(Class<? extends HasMetadata> type, String namespace, String name, int port)
      implements Destination {
    @Override
    public String toString() {
      return type.getSimpleName() + " " + namespace + "/" + name;
    }
  }

  /**
   * Parses a URL, {@code HOST[:PORT]} or {@code [NAMESPACE/]TYPE/NAME[:PORT]}.
   *
   * @throws IllegalArgumentException if the text is none of these
   */
  static Destination parse(String text, String namespace) {
    if (text.length() > 4_096) {
      throw new IllegalArgumentException("the destination is longer than 4096 characters");
    }
    Matcher url =
        Pattern.compile("(?i)([a-z][a-z0-9+.-]*)://([^/?#]*)([!-~&&[^#]]*)(#.*)?").matcher(text);
    if (url.matches()) {
      String path = url.group(3);
      return host(
          url.group(2),
          url.group(1).toLowerCase(Locale.ROOT),
          path.startsWith("/") ? path : "/" + path);
    }
    Matcher named =
        Pattern.compile(
                "(?:([a-z0-9-]+)/)?([A-Za-z]+)(?:\\.apps|\\.batch)?/([a-z0-9.-]+)(?::([^/]*))?")
            .matcher(text);
    return named.matches()
        ? new Named(
            type(named.group(2)),
            Objects.requireNonNullElse(named.group(1), namespace),
            named.group(3),
            port(named.group(4), 0))
        : host(text, "", "/");
  }

  private static Host host(String text, String scheme, String path) {
    if (text.contains("@")) {
      throw new IllegalArgumentException("remove the user name and password from the destination");
    }
    Matcher parts =
        Pattern.compile("(?:\\[([0-9a-f:.]+)]|([a-z0-9_.-]{1,253}))(?::([^:/]*))?")
            .matcher(text.toLowerCase(Locale.ROOT));
    String name = parts.matches() ? Objects.requireNonNullElse(parts.group(1), parts.group(2)) : "";
    Optional<String> address = IpAddressParser.parse(name);
    if (address.isEmpty()
        && (name.matches("[0-9.]*") || !name.matches("[\\w-]{1,63}(\\.[\\w-]{1,63})*\\.?"))) {
      throw new IllegalArgumentException(
          UserText.quote(text)
              + " is not a destination: use a URL, NAME:PORT, IP:PORT, [IPV6]:PORT or"
              + " TYPE/NAME:PORT");
    }
    int port = port(parts.group(3), Map.of("http", 80, "https", 443).getOrDefault(scheme, 0));
    return new Host(
        address.orElse(name),
        port,
        scheme.matches("https?") ? scheme : Map.of(80, "http", 443, "https").getOrDefault(port, ""),
        path);
  }

  private static int port(@Nullable String text, int fallback) {
    if (text == null) {
      return fallback;
    }
    if (!text.matches("[0-9]{1,5}") || !Names.portNumber(Integer.parseInt(text)).isEmpty()) {
      throw new IllegalArgumentException(
          UserText.quote(text) + " is not a port: use a number from 1 to 65535");
    }
    return Integer.parseInt(text);
  }

  private static Class<? extends HasMetadata> type(String word) {
    return switch (word.toLowerCase(Locale.ROOT)) {
      case "service", "services", "svc" -> Service.class;
      case "pod", "pods", "po" -> Pod.class;
      case "deployment", "deployments", "deploy" -> Deployment.class;
      case "statefulset", "statefulsets", "sts" -> StatefulSet.class;
      case "daemonset", "daemonsets", "ds" -> DaemonSet.class;
      case "replicaset", "replicasets", "rs" -> ReplicaSet.class;
      case "job", "jobs" -> Job.class;
      default ->
          throw new IllegalArgumentException(
              UserText.quote(word)
                  + " is not one of service, pod, deployment, statefulset, daemonset, replicaset"
                  + " and job. For an Ingress or a route, give its URL");
    };
  }
}
