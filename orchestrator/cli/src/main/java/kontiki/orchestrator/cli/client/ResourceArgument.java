package kontiki.orchestrator.cli.client;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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
    if (arguments.stream().anyMatch(argument -> argument.contains("/"))) {
      if (arguments.size() > 1 && arguments.getFirst().contains(",")) {
        throw new IllegalArgumentException("a list of types cannot be combined with TYPE/NAME");
      }
      return arguments.stream().map(argument -> typeAndName(discovery, argument)).toList();
    }
    Stream<String> types = Stream.of(arguments.getFirst().split(",", -1)).distinct();
    List<String> names = arguments.subList(1, arguments.size());
    if (names.isEmpty()) {
      return types
          .flatMap(type -> discovery.resolve(type).stream())
          .distinct()
          .map(resource -> new ResourceArgument(resource, Optional.empty()))
          .toList();
    }
    return types
        .map(discovery::type)
        .flatMap(type -> names.stream().map(name -> new ResourceArgument(type, Optional.of(name))))
        .toList();
  }

  /** Like {@link #parse(ResourceDiscovery, List)}, but rejects names if a selector is given. */
  public static List<ResourceArgument> parse(
      ResourceDiscovery discovery, List<String> arguments, boolean hasSelector) {
    List<ResourceArgument> targets = parse(discovery, arguments);
    if (hasSelector && targets.getFirst().name().isPresent()) {
      throw new IllegalArgumentException("name cannot be provided when a selector is specified");
    }
    return targets;
  }

  /** Rejects the arguments for {@code --all-namespaces} if one names a namespaced object. */
  public static void requireNoNamespacedNames(List<ResourceArgument> targets) {
    targets.forEach(target -> target.name().ifPresent(name -> target.resource().path("", name)));
  }

  /** Parses {@code TYPE NAME} or {@code TYPE/NAME}, for a command that takes one object. */
  public static ResourceArgument one(ResourceDiscovery discovery, List<String> arguments) {
    List<ResourceArgument> targets = parse(discovery, arguments);
    if (targets.size() > 1) {
      throw oneObjectRequired();
    }
    return targets.getFirst();
  }

  private static ResourceArgument typeAndName(ResourceDiscovery discovery, String argument) {
    String[] parts = argument.split("/", -1);
    if (parts.length != 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
      throw new IllegalArgumentException(
          "\"" + argument + "\" is not TYPE/NAME: use TYPE NAME..., or TYPE/NAME for every object");
    }
    return new ResourceArgument(discovery.type(parts[0]), Optional.of(parts[1]));
  }

  /** Returns the name, or throws IllegalArgumentException if it is missing or invalid. */
  public String requireName() {
    String given = name.orElseThrow(ResourceArgument::oneObjectRequired);
    var _ = ResourceDiscovery.segment("resource name", given);
    return given;
  }

  private static IllegalArgumentException oneObjectRequired() {
    return new IllegalArgumentException("specify one object, such as deployment/web");
  }
}
