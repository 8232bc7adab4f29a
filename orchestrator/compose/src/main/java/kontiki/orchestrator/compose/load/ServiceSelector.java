package kontiki.orchestrator.compose.load;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Selects services, orders them by their dependencies, and checks what they refer to. */
final class ServiceSelector {
  private static final int MAX_SERVICES = 500;

  private final ComposeNode services;
  private final Set<String> profiles;
  private boolean withDependencies = true;
  private final Map<String, ComposeNode> selected = new LinkedHashMap<>();
  private final Set<String> visiting = new LinkedHashSet<>();

  private ServiceSelector(ComposeNode services, List<String> profiles) {
    this.services = services;
    this.profiles = new HashSet<>(profiles);
  }

  /** Returns the model without the other services and without unused resources. */
  static ComposeNode select(
      ComposeNode model, List<String> profiles, List<String> names, boolean withDependencies) {
    ServiceSelector selector = new ServiceSelector(model.get("services"), profiles);
    selector.withDependencies = withDependencies || names.isEmpty();
    ComposeNode services = selector.select(names);
    ComposeNode result = model.with("services", services);
    for (String section : ModelDefaults.RESOURCE_SECTIONS) {
      Map<String, ComposeNode> used = references(services, section);
      used.forEach((name, reference) -> {
        if (!model.get(section, name).isSet()) {
          throw reference.error(
              "'" + name + "' is not defined; add it to the top-level " + section + " section");
        }
      });
      result =
          used.isEmpty()
              ? result.without(section)
              : result.update(section, all -> all.filter((name, _) -> used.containsKey(name)));
    }
    return result;
  }

  /** Returns the model without the services that the profiles do not enable. */
  static ComposeNode selectUnchecked(ComposeNode model, List<String> profiles) {
    ServiceSelector selector = new ServiceSelector(model.get("services"), profiles);
    return model.update("services", all -> all.filter((name, _) -> selector.isEnabled(name)));
  }

  private ComposeNode select(List<String> names) {
    Set<String> defined = services.entries().keySet();
    if (defined.size() > MAX_SERVICES) {
      throw services.error("a project can have at most " + MAX_SERVICES + " services");
    }
    for (String name : names) {
      checkDefined(services, name);
      profiles.addAll(services.get(name, "profiles").texts());
    }
    (names.isEmpty() ? defined : names)
        .stream().filter(this::isEnabled).forEach(name -> visit(name, names));
    return services.withEntries(selected);
  }

  static void checkDefined(ComposeNode services, String name) {
    Set<String> defined = services.entries().keySet();
    if (!defined.contains(name)) {
      throw new ComposeException(
          "no such service: " + name + "; choose from " + String.join(", ", defined));
    }
  }

  private boolean isEnabled(String name) {
    List<String> own = services.get(name, "profiles").texts();
    return services.get(name).isSet()
        && (own.isEmpty() || profiles.contains("*") || own.stream().anyMatch(profiles::contains));
  }

  private void visit(String name, List<String> requested) {
    ComposeNode service = services.get(name);
    if (selected.containsKey(name)) {
      return;
    }
    if (!visiting.add(name)) {
      throw service
          .get("depends_on")
          .error("forms a cycle: " + String.join(" -> ", visiting) + " -> " + name);
    }
    check(name, service);
    service
        .get("depends_on")
        .entries()
        .forEach((other, dependency) -> {
          if (!withDependencies && !requested.contains(other)) {
            return;
          }
          if (isEnabled(other)) {
            visit(other, requested);
          } else if (dependency.get("required").isTrue()) {
            throw dependency.error(
                "the service '" + other + "' is not defined, or its profile is not enabled");
          }
        });
    visiting.remove(name);
    selected.put(name, service);
  }

  private static void check(String name, ComposeNode service) {
    if (!name.matches("[a-zA-Z0-9._-]+")) {
      throw service.error("a service name can contain only letters, digits, '.', '_' and '-'");
    }
    if (!service.get("image").or(service.get("build")).or(service.get("provider")).isSet()) {
      throw service.error("'image' or 'build' is required");
    }
    if (service.get("network_mode").isSet() && service.get("networks").isSet()) {
      throw service.get("network_mode").error("cannot be combined with networks");
    }
    if (service.get("env_file").isSet()) {
      ComposeNode missing = service.get("env_file").items().getFirst();
      throw missing.error(
          missing.get("path").text() + " does not exist; create it, or set required: false");
    }
  }

  private static Map<String, ComposeNode> references(ComposeNode services, String section) {
    Map<String, ComposeNode> references = new LinkedHashMap<>();
    for (ComposeNode service : services.entries().values()) {
      references.putAll(service.get(section).entries());
      Stream.concat(
              service.get(section).items().stream(), service.get("build", section).items().stream())
          .filter(item ->
              !section.equals("volumes")
                  || (item.get("type").is("volume") && item.get("source").isSet()))
          .forEach(item -> references.put(item.require("source").text(), item));
    }
    return references;
  }
}
