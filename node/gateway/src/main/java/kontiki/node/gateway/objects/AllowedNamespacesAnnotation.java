package kontiki.node.gateway.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

  /** Returns a problem if the annotation has entries that allow nothing. */
  public static Optional<ObjectProblem> problem(HasMetadata object) {
    Map<String, String> all =
        Objects.requireNonNullElse(object.getMetadata().getAnnotations(), Map.of());
    Stream<String> invalid =
        namespaces(all).stream()
            .filter(name ->
                !name.equals(HostnameNamespaceOwners.ALL) && !Names.dnsLabel(name).isEmpty())
            .map(name ->
                "The entry '%s' of %s has no effect. Write * or namespaces, separated by commas"
                    .formatted(name, ANNOTATION));
    Stream<String> excess =
        Stream.ofNullable(all.get(ANNOTATION))
            .filter(text -> text.chars().filter(c -> c == ',').count() >= MAX_NAMESPACES)
            .map(_ -> "Only the first " + MAX_NAMESPACES + " entries of " + ANNOTATION + " apply");
    return Stream.of(invalid, excess)
        .flatMap(Stream::sorted)
        .findFirst()
        .map(text -> new ObjectProblem(object, IngressProblem.Reason.ANNOTATION_IGNORED, text));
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
    return "kontiki ctl -n %s annotate --overwrite service %s %s=%s"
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
