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

  private static Route route(String text) {
    String[] words = text.split(" ");
    PathRule path =
        words[1].endsWith("$")
            ? PathRule.exact(words[1].substring(0, words[1].length() - 1))
            : PathRule.prefix(words[1]);
    return new Route(
        text,
        HostPattern.of(words[0], HostPattern.Kind.ONE_LABEL),
        Condition.of(path),
        Action.Forward.to(backend(text)));
  }

  private static Backend backend(String name) {
    InetSocketAddress pod = new InetSocketAddress(InetAddress.getLoopbackAddress(), 80);
    return new Backend(name, false, Optional.empty(), List.of(pod), 503, "");
  }

  private static RequestHead get(String host, String path) {
    return RequestHead.of(false, "GET", host, path, name -> Optional.empty());
  }

  private static String found(RouteTable table, String host, String path) {
    return table.find(get(host, path)).map(Route::origin).orElse("none");
  }

  /** The table of examples in the Ingress documentation. */
  @Test
  void comparesPathsAsIngressSays() {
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
  void prefersTheMostParticularRoute() {
    RouteTable table =
        table("* /", "*.b.example /", "a.b.example /x", "a.b.example /x/y", "a.b.example /x/y$");
    assertThat(found(table, "a.b.example", "/x/y")).isEqualTo("a.b.example /x/y$");
    assertThat(found(table, "a.b.example", "/x/y/z")).isEqualTo("a.b.example /x/y");
    assertThat(found(table, "A.B.example:8080", "/x/z")).isEqualTo("a.b.example /x");
    assertThat(found(table, "a.b.example", "/")).isEqualTo("*.b.example /");
    assertThat(found(table, "z.b.example", "/x")).isEqualTo("*.b.example /");
    assertThat(found(table, "y.z.b.example", "/x")).as("a * is one label").isEqualTo("* /");
    assertThat(found(table, "b.example", "/x")).isEqualTo("* /");
    assertThat(found(table, "", "/x")).isEqualTo("* /");
  }

  @Test
  void takesTheFirstOfEqualRoutes() {
    Route first = route("a.example /x");
    Route second = new Route("later", first.host(), first.condition(), first.action());
    assertThat(found(RouteTable.of(List.of(first, second)), "a.example", "/x"))
        .isEqualTo("a.example /x");
    assertThat(found(RouteTable.of(List.of(second, first)), "a.example", "/x")).isEqualTo("later");
  }

  @Test
  void looksAtMethodHeadersAndParameters() {
    Condition plain = Condition.of(PathRule.prefix("/"));
    Condition header =
        new Condition(
            Condition.Ports.BOTH,
            plain.path(),
            Optional.empty(),
            List.of(new Condition.Field("version", "two")),
            List.of());
    Condition all =
        new Condition(
            Condition.Ports.SECURE,
            plain.path(),
            Optional.of("POST"),
            header.headers(),
            List.of(new Condition.Field("q", "1")));
    RouteTable table =
        RouteTable.of(
            List.of(
                new Route("plain", HostPattern.EVERY, plain, Action.Forward.to(backend("a"))),
                new Route("header", HostPattern.EVERY, header, Action.Forward.to(backend("a"))),
                new Route("all", HostPattern.EVERY, all, Action.Forward.to(backend("a")))));
    Map<String, String> headers = new HashMap<>(Map.of("version", "two"));
    assertThat(
            table.find(
                RequestHead.of(
                    true, "POST", "", "/?p=1&q=1", name -> Optional.ofNullable(headers.get(name)))))
        .map(Route::origin)
        .contains("all");
    assertThat(
            table.find(
                RequestHead.of(
                    false, "POST", "", "/?q=1", name -> Optional.ofNullable(headers.get(name)))))
        .map(Route::origin)
        .contains("header");
    headers.put("version", "three");
    assertThat(
            table.find(
                RequestHead.of(
                    true, "POST", "", "/?q=1", name -> Optional.ofNullable(headers.get(name)))))
        .map(Route::origin)
        .contains("plain");
  }

  @Test
  void saysWhyARequestHasNoBackend() {
    RouteTable table =
        RouteTable.of(
            List.of(
                route("a.example /x"),
                new Route(
                    "empty",
                    HostPattern.of("b.example", HostPattern.Kind.ONE_LABEL),
                    Condition.of(PathRule.REST),
                    Action.Forward.to(Backend.lacking("default/b:80", "no ready pod")))));
    assertThat(table.decide(get("c.example", "/"), "/", 0))
        .isEqualTo(new Decision.Refuse(404, "no route for host 'c.example'"));
    assertThat(table.decide(get("a.example", "/y"), "/y", 0))
        .isEqualTo(new Decision.Refuse(404, "no route for this path on host 'a.example'"));
    assertThat(table.decide(get("b.example", "/"), "/", 0))
        .isEqualTo(new Decision.Refuse(503, "no ready pod"));
  }

  /**
   * A backend that resolved such a path itself would serve a path that the route does not allow.
   */
  @Test
  void refusesPathsThatClimb() {
    RouteTable table = table("a.example /public");
    for (String path :
        List.of("/public/../admin", "/public/%2e%2E/admin", "/public/..%2fadmin", "/public/./a")) {
      assertThat(table.decide(get("a.example", path), path, 0))
          .as(path)
          .isInstanceOfSatisfying(
              Decision.Refuse.class, refusal -> assertThat(refusal.status()).isEqualTo(400));
    }
    assertThat(table.decide(get("a.example", "/public/..a/b..c"), "/public/..a/b..c", 0))
        .isInstanceOf(Decision.Forward.class);
  }

  @Test
  void spreadsRequestsByWeight() {
    Action.Forward forward =
        new Action.Forward(
            List.of(
                new Action.Share(3, backend("three")),
                new Action.Share(0, backend("none")),
                new Action.Share(1, backend("one"))),
            Changes.NONE);
    Map<String, Integer> drawn = new HashMap<>();
    for (int lot = 0; lot < 400; lot++) {
      drawn.merge(forward.draw(lot).orElseThrow().backend().name(), 1, Integer::sum);
    }
    assertThat(drawn).isEqualTo(Map.of("three", 300, "one", 100));
    assertThat(new Action.Forward(List.of(), Changes.NONE).draw(1)).isEmpty();
  }

  @Test
  void redirectsWithWhatStays() {
    Action.Redirect secure =
        new Action.Redirect(
            301, Optional.of("https"), Optional.empty(), OptionalInt.empty(), Optional.empty());
    assertThat(secure.location(get("a.example:8080", "/x%20y?q"), "/x%20y?q"))
        .isEqualTo("https://a.example/x%20y?q");
    Action.Redirect moved =
        new Action.Redirect(
            302,
            Optional.empty(),
            Optional.of("b.example"),
            OptionalInt.of(8080),
            Optional.of(new PathChange.Prefix("/x", "/z/")));
    assertThat(moved.location(get("a.example", "/x/y"), "/x/y"))
        .isEqualTo("http://b.example:8080/z/y");
  }

  @Test
  void refusesExpressionsThatCompileToTooMuch() {
    assertThatThrownBy(() -> PathRule.pattern("(abc){900}")).hasMessageContaining("too large");
  }

  @Test
  void aRouteGetsNoRequestForAHostOfAnotherNamespace() {
    Route own = route("a.example /x");
    HostOwners owners =
        HostOwners.of(List.of(new HostOwners.Claim(own.host(), "a", Set.of(), "1")));
    for (String text : List.of("a.example /y", "*.example /", "* /")) {
      Route wide = route(text);
      for (String namespace : List.of("a", "b")) {
        Route other =
            new Route(text, namespace, wide.host(), wide.condition(), wide.action(), Policy.NONE);
        assertThat(found(RouteTable.of(List.of(own, other), owners), "a.example", "/y"))
            .isEqualTo(namespace.equals("a") ? text : "none");
      }
    }
  }

  @Test
  void replacesTheBeginningOfPaths() {
    assertThat(new PathChange.Prefix("/a", "/").apply("/a")).isEqualTo("/");
    assertThat(new PathChange.Prefix("/a", "/").apply("/a/b")).isEqualTo("/b");
    assertThat(new PathChange.Prefix("/a/b", "/c").apply("/%61/b/x")).isEqualTo("/c/x");
    assertThat(new PathChange.Prefix("", "/b").apply("/x")).isEqualTo("/b/x");
    assertThat(new PathChange.Whole("/b").apply("/x")).isEqualTo("/b");
  }
}
