package kontiki.node.gateway.route;

import java.util.Optional;

/**
 * Chooses between a canary and the main backend by a header, and then by a cookie.
 *
 * @param value selects the canary; without it and the pattern, "always" and "never" decide
 * @param pattern selects the canary if it matches anywhere in the header; unused with a value
 */
public record CanaryRule(
    Optional<String> header,
    Optional<String> value,
    Optional<RouteRegex> pattern,
    Optional<String> cookie) {

  /** Returns whether the canary gets the request, or empty if the weights decide. */
  Optional<Boolean> selects(RoutingRequestAttributes request) {
    return header
        .flatMap(request.headers())
        .flatMap(this::byHeader)
        .or(() -> cookie.flatMap(request::cookie).flatMap(CanaryRule::alwaysOrNever));
  }

  private Optional<Boolean> byHeader(String sent) {
    if (value.isEmpty() && pattern.isEmpty()) {
      return alwaysOrNever(sent);
    }
    boolean matches =
        value.isPresent()
            ? value.get().equals(sent)
            : pattern
                .filter(regex -> regex.cost(sent) <= RouteSearch.MAX_COST && regex.occursIn(sent))
                .isPresent();
    return matches ? Optional.of(true) : Optional.empty();
  }

  private static Optional<Boolean> alwaysOrNever(String sent) {
    return switch (sent) {
      case "always" -> Optional.of(true);
      case "never" -> Optional.of(false);
      default -> Optional.empty();
    };
  }
}
