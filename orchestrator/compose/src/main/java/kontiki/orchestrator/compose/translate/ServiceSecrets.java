package kontiki.orchestrator.compose.translate;

import java.util.List;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Names a service's Secrets SERVICE.NAME.NUMBER. New content gets a new number, so a change
 * replaces the pods and can be rolled back. A hash would let users who can read pods test guesses.
 * Pure.
 */
final class ServiceSecrets {
  private ServiceSecrets() {}

  /**
   * Returns a Secret, with the name of one in the cluster if that has the same data.
   *
   * @param others the service's other objects so far
   */
  static ProjectObject create(
      ServiceContext service, String name, JsonObject data, List<ProjectObject> others) {
    String prefix = service.name() + "." + ObjectNames.dnsLabel(name) + ".";
    List<ProjectObject> versions =
        Stream.concat(others.stream(), service.options().live().secrets().stream())
            .filter(one -> one.kind() == ObjectKind.SECRET && one.name().startsWith(prefix))
            .filter(one -> one.name().substring(prefix.length()).matches("[1-9][0-9]{0,17}"))
            .toList();
    long last =
        versions.stream()
            .mapToLong(one -> Long.parseLong(one.name().substring(prefix.length())))
            .max()
            .orElse(0);
    String chosen =
        versions.stream()
            .filter(one -> data.equals(one.json().at("data")))
            .map(ProjectObject::name)
            .findFirst()
            .orElse(prefix + (last + 1));
    return service.newObject(ObjectKind.SECRET, chosen, "data", data);
  }
}
