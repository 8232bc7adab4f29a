package kontiki.node.gateway.objects;

import io.fabric8.kubernetes.api.model.Service;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** The annotation that shares a Service, or an Ingress's or Gateway's hosts, across namespaces. */
public final class AllowedNamespacesAnnotation {
  static final String ANNOTATION = "kontiki.io/allowed-namespaces";
  static final int MAX_NAMESPACES = 100;

  private AllowedNamespacesAnnotation() {}

  public static Set<String> namespaces(@Nullable Map<String, String> annotations) {
    String value = annotations == null ? "" : annotations.getOrDefault(ANNOTATION, "");
    return Arrays.stream(value.split(",", MAX_NAMESPACES + 1))
        .limit(MAX_NAMESPACES)
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the kubectl command that shares a Service with one more namespace. */
  static String command(Service service, String namespace) {
    // The user may paste the command into a shell, so it includes only valid names.
    String all =
        Stream.concat(
                Stream.of(namespace), namespaces(service.getMetadata().getAnnotations()).stream())
            .filter(name -> Names.dnsSubdomain(name).isEmpty())
            .sorted()
            .collect(Collectors.joining(","));
    return "kubectl -n %s annotate --overwrite service %s %s=%s"
        .formatted(
            service.getMetadata().getNamespace(), service.getMetadata().getName(), ANNOTATION, all);
  }

  static boolean allows(Service service, String namespace) {
    Set<String> namespaces = namespaces(service.getMetadata().getAnnotations());
    return namespace.equals(service.getMetadata().getNamespace())
        || namespaces.contains(namespace)
        || namespaces.contains(HostnameNamespaceOwners.ALL);
  }
}
