package kontiki.node.gateway.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.gateway.route.HeaderTemplate;
import kontiki.node.gateway.route.RoutingRequestAttributes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the snippets that are translated, and that all others block their Ingress. */
class NginxSnippetTest {
  private final IngressFixture cluster = new IngressFixture();

  @Test
  void parsesQuotesEscapesAndComments() {
    assertThat(NginxDirective.parse("# a;\n x 'a \"b;' \"c\\\"#\" d#e ${f} \\.;\r\n y{z;}"))
        .hasToString(
            "[NginxDirective[name=x, arguments=[a \"b;, c\"#, d#e, ${f}, \\.],"
                + " block=Optional.empty], NginxDirective[name=y, arguments=[],"
                + " block=Optional[[NginxDirective[name=z, arguments=[],"
                + " block=Optional.empty]]]]]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "configuration-snippet=add_header A b; deny all;",
        "configuration-snippet=add_header A b",
        "configuration-snippet=add_header A 'b;",
        "configuration-snippet=add_header A b; } location /x {",
        "configuration-snippet=add_header A b { deny all; }",
        "configuration-snippet=access_log off { deny all; }",
        "configuration-snippet=add_header A \"b\\r\\nC: d\";",
        "configuration-snippet=add_header A $cookie_a;",
        "configuration-snippet=add_header A $1;",
        "configuration-snippet=if ($request_method = POST) { return 403; }",
        "configuration-snippet=location /x { deny all; }",
        "configuration-snippet=more_set_headers -s 404 'A: b';",
        "configuration-snippet=more_clear_headers 'X-*';",
        "configuration-snippet=more_set_headers 'Content-Length: 0';",
        "configuration-snippet=proxy_set_header X_Kontiki_Hops 0;",
        "configuration-snippet=proxy_set_header Upgrade h2c;",
        "server-snippet=location /x { allow 10.0.0.0/8; deny all; }",
        "server-snippet=location /x { proxy_pass http://x; }",
        "server-snippet=location /x { }",
        "server-snippet=location ~ a)|(b { deny all; }",
        "server-snippet=location ~ ^/(?!open) { deny all; }",
        "auth-snippet=add_header A b;"
      })
  void blocksAllOtherForms(String annotation) {
    cluster.ingress("a/web", "h/*", annotation, "auth-url=https://auth.example/");
    assertThat(cluster.get("http://h/")).isEqualTo("503");
    assertThat(cluster.events("a/web")).startsWith("Blocked").contains(annotation.split("=", 2)[0]);
  }

  @Test
  void eventOmitsArguments() {
    cluster.ingress("a/web", "h/*", "configuration-snippet=set $token hunter2;");
    assertThat(cluster.events("a/web")).contains("directive set ").doesNotContain("hunter2");
  }

  @Test
  void locationsRefuseOrRedirectOnTheWholeHost() {
    cluster.ingress("a/other", "h/admin/users*");
    cluster.ingress(
        "a/web",
        "h/*",
        """
        server-snippet=client_max_body_size 5G;
        location /metrics { return 404; }
        location ~* ^/admin { deny all; access_log off; }
        location ~ \\.ini$ { deny all; return 410 "gone"; }
        location = /dav { return 301 $scheme://$host/remote/dav; }
        """);
    assertThat(List.of("/metrics2", "/ADMIN/users", "/admin/users", "/a/b.ini", "/dav", "/dav/x"))
        .map(path -> cluster.get("http://h" + path))
        .containsExactly("404", "403", "403", "410", "301 http://h/remote/dav", "a/web /dav/x");
    assertThat(List.of("//admin", "/%61dmin", "//metrics", "/a%2Eini"))
        .map(path -> cluster.get("http://h" + path))
        .isSubsetOf("400", "403", "404", "410");
    assertThat(cluster.events("a/web")).isEmpty();
  }

  @Test
  void anyTextIsRejectedOrGivesValidHeaders() {
    long seed = Long.getLong("seed", 1);
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    List<String> parts =
        List.of(
            ("add_header A |more_set_headers |proxy_set_header A |proxy_hide_header |location /a"
                    + " {|return 301 |deny all;|a|a|a;|a;|;|;| |'|\"|\\|\\n|\n"
                    + "|#|{|}|$|${|$host|$args|:|é|\0")
                .split("\\|", -1));
    RoutingRequestAttributes request =
        RoutingRequestAttributes.of(false, "GET", "h", "/", _ -> Optional.empty());
    int headers = 0;
    for (int i = 0; i < 50_000; i++) {
      String text =
          random
              .ints(random.nextInt(7), 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining());
      NginxSnippet snippet;
      try {
        snippet = NginxSnippet.parse(text, NginxSnippet.Scope.values()[i % 3]);
      } catch (IllegalArgumentException rejected) {
        assertThat(rejected).as(text).isExactlyInstanceOf(IllegalArgumentException.class);
        continue;
      }
      for (var change :
          HeaderTemplate.expand(
              Stream.concat(snippet.request().stream(), snippet.response().stream()).toList(),
              request)) {
        assertThat(change.name() + ": " + change.value()).matches("[!-9;-~]+: ([!-~][\t -~]*)?");
        headers++;
      }
    }
    assertThat(headers).isGreaterThan(20);
    assertThat(catchThrowable(() -> NginxDirective.parse("a{".repeat(10_000))))
        .hasMessageContaining("more than 64 directives");
  }
}
