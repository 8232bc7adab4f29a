package kontiki.node.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RouteTableTest {

  /**
   * Builds a table from routes written as {@code HOST PATH}, where a path that ends with {@code $}
   * is exact.
   */
  private static RouteTable table(String... routes) {
    return RouteTable.of(Arrays.stream(routes).map(RouteTableTest::route).toList());
  }

  private static RouteEntry route(String text) {
    String[] words = text.split(" ");
    PathMatcher path =
        words[1].endsWith("$")
            ? PathMatcher.exact(words[1].substring(0, words[1].length() - 1))
            : PathMatcher.prefix(words[1]);
    return new RouteEntry(
        text,
        HostPattern.of(words[0], HostPattern.Kind.ONE_LABEL),
        RouteMatch.of(path),
        TestRoutes.forwardTo(backend(text)));
  }

  private static RouteBackend backend(String name) {
    InetSocketAddress pod = new InetSocketAddress(InetAddress.getLoopbackAddress(), 80);
    return new RouteBackend(name, false, Optional.empty(), List.of(pod), 503, "");
  }

  private static RoutingRequestAttributes get(String host, String path) {
    return RoutingRequestAttributes.of(false, "GET", host, path, name -> Optional.empty());
  }

  private static String found(RouteTable table, String host, String path) {
    return table.find(get(host, path)).map(RouteEntry::origin).orElse("none");
  }

  /** The table of examples in the Ingress documentation. */
  @Test
  void matchesPathsAsIngressSpecifies() {
    String[][] examples = {
      {"/", "/any/path", "yes"},
      {"/foo$", "/foo", "yes"},
      {"/foo$", "/bar", "no"},
      {"/foo$", "/foo/", "no"},
      {"/foo/$", "/foo", "no"},
      {"/foo", "/foo", "yes"},
      {"/foo", "/foo/", "yes"},
      {"/foo/", "/foo", "yes"},
      {"/foo/", "/foo/", "yes"},
      {"/aaa/bb", "/aaa/bbb", "no"},
      {"/aaa/bbb", "/aaa/bbb", "yes"},
      {"/aaa/bbb/", "/aaa/bbb", "yes"},
      {"/aaa/bbb", "/aaa/bbb/", "yes"},
      {"/aaa/bbb", "/aaa/bbb/ccc", "yes"},
      {"/aaa/bbb", "/aaa/bbbxyz", "no"},
    };
    for (String[] example : examples) {
      assertThat(found(table("a.example " + example[0]), "a.example", example[1]))
          .as("%s for %s", example[0], example[1])
          .isEqualTo(example[2].equals("yes") ? "a.example " + example[0] : "none");
    }
  }

  @Test
  void prefersMostSpecificRoute() {
    RouteTable table =
        table("* /", "*.b.example /", "a.b.example /x", "a.b.example /x/y", "a.b.example /x/y$");
    assertThat(found(table, "a.b.example", "/x/y")).isEqualTo("a.b.example /x/y$");
    assertThat(found(table, "a.b.example", "/x/y/z")).isEqualTo("a.b.example /x/y");
    assertThat(found(table, "A.B.example:8080", "/x/z")).isEqualTo("a.b.example /x");
    assertThat(found(table, "a.b.example", "/")).isEqualTo("*.b.example /");
    assertThat(found(table, "z.b.example", "/x")).isEqualTo("*.b.example /");
    assertThat(found(table, "y.z.b.example", "/x"))
        .as("a wildcard matches one label")
        .isEqualTo("* /");
    assertThat(found(table, "b.example", "/x")).isEqualTo("* /");
    assertThat(found(table, "", "/x")).isEqualTo("* /");
  }

  @Test
  void firstOfEqualRoutesWins() {
    RouteEntry first = route("a.example /x");
    RouteEntry second = new RouteEntry("later", first.host(), first.condition(), first.action());
    assertThat(found(RouteTable.of(List.of(first, second)), "a.example", "/x"))
        .isEqualTo("a.example /x");
    assertThat(found(RouteTable.of(List.of(second, first)), "a.example", "/x")).isEqualTo("later");
  }

  @Test
  void matchesMethodHeadersAndQueryParameters() {
    RouteMatch plain = RouteMatch.of(PathMatcher.prefix("/"));
    RouteMatch header =
        new RouteMatch(
            RouteMatch.Ports.BOTH,
            plain.path(),
            Optional.empty(),
            List.of(new RouteMatch.ValueMatch("version", "two")),
            List.of());
    RouteMatch all =
        new RouteMatch(
            RouteMatch.Ports.SECURE,
            plain.path(),
            Optional.of("POST"),
            header.headers(),
            List.of(new RouteMatch.ValueMatch("q", "1")));
    RouteTable table =
        RouteTable.of(
            List.of(
                new RouteEntry(
                    "plain", HostPattern.EVERY, plain, TestRoutes.forwardTo(backend("a"))),
                new RouteEntry(
                    "header", HostPattern.EVERY, header, TestRoutes.forwardTo(backend("a"))),
                new RouteEntry("all", HostPattern.EVERY, all, TestRoutes.forwardTo(backend("a")))));
    Map<String, String> headers = new HashMap<>(Map.of("version", "two"));
    assertThat(
            table.find(
                RoutingRequestAttributes.of(
                    true, "POST", "", "/?p=1&q=1", name -> Optional.ofNullable(headers.get(name)))))
        .map(RouteEntry::origin)
        .contains("all");
    assertThat(
            table.find(
                RoutingRequestAttributes.of(
                    false, "POST", "", "/?q=1", name -> Optional.ofNullable(headers.get(name)))))
        .map(RouteEntry::origin)
        .contains("header");
    headers.put("version", "three");
    assertThat(
            table.find(
                RoutingRequestAttributes.of(
                    true, "POST", "", "/?q=1", name -> Optional.ofNullable(headers.get(name)))))
        .map(RouteEntry::origin)
        .contains("plain");
  }

  @Test
  void explainsMissingBackend() {
    RouteTable table =
        RouteTable.of(
            List.of(
                route("a.example /x"),
                new RouteEntry(
                    "empty",
                    HostPattern.of("b.example", HostPattern.Kind.ONE_LABEL),
                    RouteMatch.of(PathMatcher.REST),
                    TestRoutes.forwardTo(
                        RouteBackend.unavailable("default/b:80", "no ready pod")))));
    assertThat(table.decide(get("c.example", "/"), "/", 0))
        .isEqualTo(new RoutingDecision.Reject(404, "no route for host 'c.example'"));
    assertThat(table.decide(get("a.example", "/y"), "/y", 0))
        .isEqualTo(new RoutingDecision.Reject(404, "no route for this path on host 'a.example'"));
    assertThat(table.decide(get("b.example", "/"), "/", 0))
        .isEqualTo(new RoutingDecision.Reject(503, "no ready pod"));
  }

  /**
   * A backend that resolved such a path itself would serve a path that the route does not allow.
   */
  @Test
  void rejectsDotSegments() {
    RouteTable table = table("a.example /public");
    for (String path :
        List.of("/public/../admin", "/public/%2e%2E/admin", "/public/..%2fadmin", "/public/./a")) {
      assertThat(table.decide(get("a.example", path), path, 0))
          .as(path)
          .isInstanceOfSatisfying(
              RoutingDecision.Reject.class, refusal -> assertThat(refusal.status()).isEqualTo(400));
    }
    assertThat(table.decide(get("a.example", "/public/..a/b..c"), "/public/..a/b..c", 0))
        .isInstanceOf(RoutingDecision.Forward.class);
  }

  @Test
  void distributesRequestsByWeight() {
    RouteAction.Forward forward =
        new RouteAction.Forward(
            List.of(
                new RouteAction.WeightedBackend(3, backend("three")),
                new RouteAction.WeightedBackend(0, backend("none")),
                new RouteAction.WeightedBackend(1, backend("one"))),
            HttpModifiers.NONE,
            RouteTimeouts.DEFAULT);
    Map<String, Integer> drawn = new HashMap<>();
    for (int lot = 0; lot < 400; lot++) {
      drawn.merge(forward.pickBackend(lot).orElseThrow().backend().name(), 1, Integer::sum);
    }
    assertThat(drawn).isEqualTo(Map.of("three", 300, "one", 100));
    assertThat(
            new RouteAction.Forward(List.of(), HttpModifiers.NONE, RouteTimeouts.DEFAULT)
                .pickBackend(1))
        .isEmpty();
  }

  @Test
  void redirectKeepsUnchangedUrlParts() {
    RouteAction.Redirect secure =
        new RouteAction.Redirect(
            301, Optional.of("https"), Optional.empty(), OptionalInt.empty(), Optional.empty());
    assertThat(secure.location(get("a.example:8080", "/x%20y?q"), "/x%20y?q"))
        .isEqualTo("https://a.example/x%20y?q");
    RouteAction.Redirect moved =
        new RouteAction.Redirect(
            302,
            Optional.empty(),
            Optional.of("b.example"),
            OptionalInt.of(8080),
            Optional.of(new PathRewrite.Prefix("/x", "/z/")));
    assertThat(moved.location(get("a.example", "/x/y"), "/x/y"))
        .isEqualTo("http://b.example:8080/z/y");
  }

  @Test
  void rejectsOversizedRegexes() {
    assertThatThrownBy(() -> RouteRegex.compile("(abc){900}")).hasMessageContaining("too large");
  }

  @Test
  void routeGetsNoRequestsForHostOfAnotherNamespace() {
    RouteEntry own = route("a.example /x");
    HostnameNamespaceOwners owners =
        HostnameNamespaceOwners.of(
            List.of(new HostnameNamespaceOwners.Claim(own.host(), "a", Set.of(), "1")));
    for (String text : List.of("a.example /y", "*.example /", "* /")) {
      RouteEntry wide = route(text);
      for (String namespace : List.of("a", "b")) {
        RouteEntry other =
            new RouteEntry(
                text, namespace, wide.host(), wide.condition(), wide.action(), RoutePolicy.NONE);
        assertThat(found(RouteTable.of(List.of(own, other), owners), "a.example", "/y"))
            .isEqualTo(namespace.equals("a") ? text : "none");
      }
    }
  }

  @Test
  void replacesPathPrefix() {
    assertThat(new PathRewrite.Prefix("/a", "/").apply("/a")).isEqualTo("/");
    assertThat(new PathRewrite.Prefix("/a", "/").apply("/a/b")).isEqualTo("/b");
    assertThat(new PathRewrite.Prefix("/a/b", "/c").apply("/%61/b/x")).isEqualTo("/c/x");
    assertThat(new PathRewrite.Prefix("", "/b").apply("/x")).isEqualTo("/b/x");
    assertThat(new PathRewrite.FullPath("/b").apply("/x")).isEqualTo("/b");
  }
}
