package kontiki.orchestrator.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A resource type and optional name from the command line: {@code pods}, {@code pod NAME...} or
 * {@code pod/NAME...}.
 *
 * @param name the object's name; empty for all objects of the type
 */
record Target(Discovery.Resource resource, Optional<String> name) {

  /**
   * Parses the arguments.
   *
   * @throws IllegalArgumentException if a resource type is unknown, or the two forms are mixed
   */
  static List<Target> parse(Discovery discovery, List<String> words) {
    List<Target> targets = new ArrayList<>();
    if (words.getFirst().contains("/")) {
      for (String word : words) {
        int slash = word.indexOf('/');
        if (slash < 0) {
          throw new IllegalArgumentException(
              "missing name after \"" + word + "\": use TYPE/NAME for every object");
        }
        targets.add(
            new Target(
                discovery.named(word.substring(0, slash)).getFirst(),
                Optional.of(word.substring(slash + 1))));
      }
      return targets;
    }
    List<String> names = words.subList(1, words.size());
    for (String kind : words.getFirst().split(",", -1)) {
      for (Discovery.Resource resource : discovery.named(kind)) {
        if (names.isEmpty()) {
          targets.add(new Target(resource, Optional.empty()));
        }
        for (String name : names) {
          targets.add(new Target(resource, Optional.of(name)));
        }
      }
    }
    return targets;
  }
}
