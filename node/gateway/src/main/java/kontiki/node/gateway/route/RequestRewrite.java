package kontiki.node.gateway.route;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Changes to a request that depend on the request, and on the groups that its path captured.
 *
 * @param target the new path, which may have a query
 * @param forwardedPrefix the value of {@code X-Forwarded-Prefix}
 * @param headers further changes to the request's headers
 */
public record RequestRewrite(
    Optional<UrlTemplate> target,
    Optional<UrlTemplate> host,
    Optional<UrlTemplate> forwardedPrefix,
    List<HeaderTemplate> headers) {
  public static final RequestRewrite NONE =
      new RequestRewrite(Optional.empty(), Optional.empty(), Optional.empty(), List.of());

  HttpModifiers changes(RoutingRequestAttributes request, PathMatcher path) {
    if (equals(NONE)) {
      return HttpModifiers.NONE;
    }
    List<String> groups = path.groups(request.requestPath());
    return new HttpModifiers(
        Stream.concat(
                forwardedPrefix.stream()
                    .map(prefix ->
                        HttpModifiers.HeaderChange.set(
                            "x-forwarded-prefix", prefix.expand(request, groups))),
                HeaderTemplate.expand(headers, request).stream())
            .toList(),
        List.of(),
        host.map(name -> name.expand(request, groups)),
        target
            .map(template -> template.expandWithQuery(request, groups))
            .map(text -> new PathRewrite.WithQuery(text.startsWith("/") ? text : "/" + text)));
  }
}
