package kontiki.orchestrator.cli.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A resource type and optional name from the command line: {@code pods}, {@code pod NAME...} or
 * {@code pod/NAME...}.
 *
 * @param name the object's name; empty for all objects of the type
 */
public record ResourceArgument(ResourceDiscovery.Resource resource, Optional<String> name) {

  /**
   * Parses the arguments.
   *
   * @throws IllegalArgumentException if a resource type is unknown, or the two forms are mixed
   */
  public static List<ResourceArgument> parse(ResourceDiscovery discovery, List<String> arguments) {
    List<ResourceArgument> targets = new ArrayList<>();
    if (arguments.getFirst().contains("/")) {
      for (String argument : arguments) {
        int slash = argument.indexOf('/');
        if (slash < 0) {
          throw new IllegalArgumentException(
              "missing name after \"" + argument + "\": use TYPE/NAME for every object");
        }
        targets.add(
            new ResourceArgument(
                discovery.resolve(argument.substring(0, slash)).getFirst(),
                Optional.of(argument.substring(slash + 1))));
      }
      return targets;
    }
    List<String> names = arguments.subList(1, arguments.size());
    for (String kind : arguments.getFirst().split(",", -1)) {
      for (ResourceDiscovery.Resource resource : discovery.resolve(kind)) {
        if (names.isEmpty()) {
          targets.add(new ResourceArgument(resource, Optional.empty()));
        }
        for (String name : names) {
          targets.add(new ResourceArgument(resource, Optional.of(name)));
        }
      }
    }
    return targets;
  }

  /** Returns the name, or throws IllegalArgumentException if the argument is only a type. */
  public String requireName() {
    return name.orElseThrow(
        () -> new IllegalArgumentException("specify one object, such as deployment/web"));
  }
}
