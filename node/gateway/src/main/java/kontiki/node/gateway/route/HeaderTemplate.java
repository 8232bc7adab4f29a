package kontiki.node.gateway.route;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.node.gateway.route.HttpModifiers.HeaderChange;
import kontiki.node.gateway.route.HttpModifiers.Operation;

/**
 * A change to a header, whose value may have the variables of a {@link UrlTemplate}.
 *
 * @param words the value, split at its spaces; empty if it has no variables
 */
public record HeaderTemplate(HeaderChange change, List<UrlTemplate> words) {
  /**
   * @throws IllegalArgumentException if the name or the value is not allowed
   */
  public static HeaderTemplate of(Operation operation, String name, String value) {
    if (HttpSyntax.isReservedHeader(name)
        || name.matches("(?i)connection|upgrade|keep-alive|te|expect")) {
      throw new IllegalArgumentException("only the gateway may change the header " + name);
    }
    return new HeaderTemplate(
        new HeaderChange(operation, HttpSyntax.token(name), HttpSyntax.headerValue(value)),
        value.contains("$")
            ? Arrays.stream(value.split(" +", -1)).map(UrlTemplate::new).toList()
            : List.of());
  }

  /** Returns the changes for a request. */
  public static List<HeaderChange> expand(
      List<HeaderTemplate> headers, RoutingRequestAttributes request) {
    return headers.stream().map(header -> header.expand(request)).toList();
  }

  private HeaderChange expand(RoutingRequestAttributes request) {
    return words.isEmpty()
        ? change
        : new HeaderChange(
            change.operation(),
            change.name(),
            words.stream()
                .map(word -> word.expand(request))
                .collect(Collectors.joining(" "))
                .strip());
  }
}
