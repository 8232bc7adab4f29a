package kontiki.node.gateway.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import io.fabric8.kubernetes.api.model.networking.v1.IngressTLS;
import java.util.List;
import kontiki.node.gateway.route.BackendTls;
import kontiki.node.gateway.route.HttpModifiers;
import kontiki.node.gateway.route.RouteAccessRestrictions;
import kontiki.node.gateway.route.RoutingDecision;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the annotations of ingress-nginx and of other controllers. */
class IngressAnnotationsTest {
  private final IngressFixture cluster = new IngressFixture();

  private RoutingDecision.Forward forward(String url) {
    return (RoutingDecision.Forward) cluster.decide(url, "192.0.2.1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "/app(/|$)(.*) /$2 /app/page?q=1 /page?q=1",
        "/app(/|$)(.*) /$2 /APP /",
        "/app(/|$)(.*) /$2 //app//a%20b%3F%0d%25%E9 /a%20b%3F%0D%25%E9",
        "/app* / /app/page /",
        "/* / /page /page",
        "/u/(.+) /user?id=$1 /u/a&b?c=d /user?id=a%26b&c=d",
        "/u/(.+) /user? /u/a?c=d /user",
        "/app(.*) $1 /appx /x",
        "/café/(.*) /$1 /caf%C3%A9/x /x"
      })
  void rewrites(String path, String target, String sent, String received) {
    cluster.ingress("a/web", "h" + path, "rewrite-target=" + target);
    assertThat(cluster.get("http://h" + sent)).isEqualTo("a/web " + received);
    assertThat(cluster.events("a/web")).isEmpty();
  }

  @Test
  void rewriteCannotEscapeItsTarget() {
    cluster.ingress("a/web", "h/static(.*)", "rewrite-target=/files/$1");
    assertThat(cluster.get("http://h/static../secret")).isEqualTo("400");
  }

  @Test
  void implementationSpecificPathsBecomeRegexesAndLongestWins() {
    cluster.ingress("a/one", "h/foo/bar");
    cluster.ingress("a/two", "h/foo/bar/");
    cluster.ingress("a/plus", "h/c++");
    cluster.ingress("a/three", "h/foo/bar/.+", "use-regex=true");
    cluster.ingress("a/other", "other/foo*");
    assertThat(List.of("/foo/bar/1", "/foo/bar/", "/FOO/barx"))
        .map(path -> cluster.get("http://h" + path))
        .containsExactly("a/three /foo/bar/1", "a/two /foo/bar/", "a/one /FOO/barx");
    assertThat(cluster.get("http://h/x/foo/bar")).isEqualTo("404");
    assertThat(cluster.get("http://other/FOO")).isEqualTo("404");
    assertThat(cluster.events("a/plus")).isEmpty();
  }

  @Test
  void redirects() {
    cluster.ingress("a/root", "root/*", "app-root=/app");
    cluster.ingress(
        "a/moved",
        "moved/*",
        "permanent-redirect=https://new.example$request_uri",
        "permanent-redirect-code=308");
    cluster.ingress("a/away", "away/*", "temporal-redirect=https://new.example");
    cluster.ingress("a/url", "url/x/(.*)", "rewrite-target=https://new.example/$1");
    assertThat(cluster.get("http://root/")).isEqualTo("302 http://root/app");
    assertThat(cluster.get("http://root/x")).isEqualTo("a/root /x");
    assertThat(cluster.get("http://moved/x?y")).isEqualTo("308 https://new.example/x?y");
    assertThat(cluster.get("http://away/x?y")).isEqualTo("302 https://new.example");
    assertThat(cluster.get("http://url/x/y?z")).isEqualTo("302 https://new.example/y?z");
  }

  private Ingress withTls(String name, String... annotations) {
    Ingress ingress = cluster.ingress("a/" + name, name + "/*", annotations);
    ingress.getSpec().setTls(List.of(new IngressTLS(List.of(name), "secret")));
    return ingress;
  }

  @Test
  void classSetsSslRedirectDefault() {
    cluster.ingressClass("nginx");
    withTls("plain");
    withTls("asked", "ssl-redirect=true");
    withTls("nginx", "kubernetes.io/ingress.class=nginx");
    withTls("off", "ssl-redirect=false").getSpec().setIngressClassName("nginx");
    cluster.ingress("a/bare", "bare/*", "ssl-redirect=true");
    cluster.ingress("a/forced", "forced/*", "force-ssl-redirect=true");
    for (String host : List.of("plain", "off", "bare")) {
      assertThat(cluster.get("http://" + host + "/x")).isEqualTo("a/" + host + " /x");
    }
    for (String host : List.of("asked", "nginx", "forced")) {
      assertThat(cluster.get("http://" + host + "/x?y")).isEqualTo("308 https://" + host + "/x?y");
      assertThat(cluster.get("https://" + host + "/x")).isEqualTo("a/" + host + " /x");
      assertThat(cluster.get("http://" + host + "/.well-known/acme-challenge/t")).startsWith("a/");
    }
    assertThat(forward("https://nginx/").maxBodyBytes()).isEqualTo(1 << 20);
    assertThat(forward("https://plain/").maxBodyBytes()).isZero();
  }

  @Test
  void nginxClassIsOptInAndProvidesDefaults() {
    cluster.ingress("a/web", "h/app", "kubernetes.io/ingress.class=old");
    assertThat(cluster.events("a/web"))
        .contains("ClassNotServed", "no IngressClass old", "kontiki");
    IngressClass old =
        cluster.add(
            IngressClass.class,
            "/old",
            "'spec': {'controller': 'k8s.io/ingress-nginx'}",
            "kontiki.io/ignore-restrictions=separate-address",
            "denylist-source-range=10.0.0.0/8");
    assertThat(cluster.events("a/web")).contains("kontiki.io/serve=true");
    assertThat(cluster.get("http://h/app")).isEqualTo("404");
    old.getMetadata().getAnnotations().put("kontiki.io/serve", "true");
    assertThat(cluster.get("http://h/app/x")).isEqualTo("a/web /app/x");
    assertThat(cluster.get("http://h/app", "10.0.0.1")).isEqualTo("403");
    assertThat(cluster.events("a/web")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"whitelist", "allowlist"})
  void sourceRanges(String name) {
    cluster.ingress(
        "a/web",
        "h/*",
        name + "-source-range=10.1.2.3/8, 2001:db8::/32,192.0.2.9",
        "denylist-source-range=10.9.0.0/16");
    assertThat(List.of("10.0.0.1", "2001:db8::1", "192.0.2.9"))
        .allMatch(client -> cluster.get("http://h/", client).equals("a/web /"));
    assertThat(List.of("10.9.0.1", "11.0.0.1", "::a00:1", "192.0.2.8"))
        .allMatch(client -> cluster.get("http://h/", client).equals("403"));
  }

  @Test
  void configuresBackendRequest() {
    cluster.ingress(
        "a/web",
        "h/(v1)/.*",
        "use-regex=true",
        "backend-protocol=grpcs",
        "proxy-body-size=8M",
        "proxy-connect-timeout=3",
        "proxy-read-timeout=3600",
        "proxy-send-timeout=5s",
        "upstream-vhost=inner.example",
        "x-forwarded-prefix=/$1",
        "affinity=cookie",
        "session-cookie-name=route",
        "session-cookie-expires=60",
        "session-cookie-samesite=lax",
        "enable-cors=true",
        "cors-allow-methods=GET");
    RoutingDecision.Forward to = forward("http://h/v1/x");
    assertThat(to.backend().http2()).isTrue();
    assertThat(to.backend().tls()).contains(BackendTls.unverified("web.a.svc"));
    assertThat(to.maxBodyBytes()).isEqualTo(8 << 20);
    assertThat(List.of(to.timeouts().connect(), to.timeouts().read(), to.timeouts().send()))
        .map(timeout -> timeout.orElseThrow().toSeconds())
        .containsExactly(3L, 3600L, 5L);
    assertThat(to.changes().host()).contains("inner.example");
    assertThat(to.changes().request())
        .containsExactly(HttpModifiers.HeaderChange.set("x-forwarded-prefix", "/v1"));
    assertThat(to.changes().response())
        .contains(HttpModifiers.HeaderChange.set("access-control-allow-origin", "*"));
    assertThat(to.affinity().orElseThrow().attributes())
        .isEqualTo("; Path=/; Max-Age=60; SameSite=Lax");
    assertThat(cluster.events("a/web")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "configuration-snippet=deny all;",
        "satisfy=any",
        "enable-modsecurity=true",
        "enable-global-auth=true",
        "proxy-ssl-verify=on",
        "auth-type=digest",
        "auth-type=basic",
        "auth-secret=users",
        "auth-signin=https://h/",
        "auth-urll=http://x",
        "auth-url=",
        "auth-url=ftp://x/",
        "auth-url=http://$arg_x/",
        "auth-url=http://x/$cookie_a",
        "auth-url=http://127.0.0.1:10250/",
        "auth-url=http://localhost/",
        "auth-url=http://169.254.0.1/",
        "auth-url=http://[::1]/",
        "auth-url=http://x.example:99999/",
        "whitelist-source-range=",
        "whitelist-source-range=10.0.0.0/33",
        "denylist-source-range=office",
        "whitelist-source-ranges=10.0.0.0/8",
        "force-ssl-redirect=yes",
        "backend-protocol=FCGI",
        "rewrite-target=/a\r\nX: y",
        "upstream-vhost=a\nb",
        "permanent-redirect=https://a/\0",
        "ingress.kubernetes.io/auth-type=basic",
        "kubernetes.io/ingress.allow-http=false",
        "traefik.ingress.kubernetes.io/router.middlewares=a",
        "haproxy.org/allow-list=10.0.0.1",
        "haproxy-ingress.github.io/oauth=x",
        "konghq.com/plugins=key",
        "alb.ingress.kubernetes.io/inbound-cidrs=10.0.0.0/8",
        "alb.ingress.kubernetes.io/scheme=internal",
        "nginx.org/basic-auth-secret=a",
        "nginx.com/jwt-key=a",
        "k8s.apisix.apache.org/blocklist-source-range=a",
        "projectcontour.io/auth-policy=x"
      })
  void blocksUnsupportedAccessAnnotations(String annotation) {
    cluster.ingress("a/web", "h/*");
    cluster.ingress("a/admin", "h/admin*", annotation);
    assertThat(cluster.get("http://h/admin/x")).isEqualTo("503");
    assertThat(cluster.get("http://h/other")).isEqualTo("a/web /other");
    assertThat(cluster.events("a/admin"))
        .startsWith("Blocked: ")
        .contains(annotation.split("=", 2)[0])
        .doesNotContain("\r", "\0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "proxy-buffer-size=large",
        "proxy-next-upstream=off",
        "custom-http-errors=404",
        "auth-cache-key=x",
        "proxy-read-timeout=1h",
        "x-forwarded-prefix=/a\nb",
        "haproxy.org/cors-allow-origin=*",
        "traefik.ingress.kubernetes.io/router.priority=5"
      })
  void reportsOtherAnnotations(String annotation) {
    cluster.ingress(
        "a/web", "h/*", annotation, "cert-manager.io/cluster-issuer=a", "example.com/author=b");
    assertThat(cluster.get("http://h/")).isEqualTo("a/web /");
    assertThat(cluster.events("a/web"))
        .startsWith("AnnotationIgnored: ")
        .contains(annotation.split("=", 2)[0])
        .doesNotContain("cert-manager", "author");
  }

  @Test
  void staleAddressDoesNotHideMissingClass() {
    cluster.add(
        Ingress.class,
        "a/web",
        "'spec': {'ingressClassName': 'nginx'}, 'status': {'loadBalancer': {'ingress': [{'ip':"
            + " '192.0.2.1'}]}}");
    assertThat(cluster.events("a/web")).startsWith("ClassNotServed");
  }

  @ParameterizedTest
  @CsvSource({
    "/admin/(?!open).*,use-regex=true",
    "/admin/((a{1000}){1000}),use-regex=true",
    "/admin/[\\\\x{100}-\\\\x{2000}],use-regex=true",
    "/admin/**,konghq.com/plugins=key"
  })
  void invalidPatternBlocksPathsItCouldMatch(String path, String annotation) {
    cluster.ingress("a/web", "h/*");
    cluster.ingress("a/admin", "h" + path, annotation);
    assertThat(cluster.get("http://h/admin/x")).isEqualTo("503");
    assertThat(cluster.get("http://h/other")).isEqualTo("a/web /other");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "//admin/x",
        "/admin//x",
        "/admin%2Fx",
        "/%61dmin/x",
        "/ADMIN/X",
        "/admin;a=b/x",
        "/;a/admin/x",
        "/;%2Fb/admin/x",
        "/admin\\x",
        "/admin%5cx",
        "/admin/x;",
        "/admin/x#y",
        "/admin/x%00",
        "/./admin/x",
        "/a/..;/admin/x",
        "/a/%2e%2e/admin/x",
        "/admin/x/OPEN",
        "/admin/x/open/..;/y",
        "//admin/x/OPEN"
      })
  void pathEncodingCannotBypassRestriction(String path) {
    cluster.ingress("a/web", "h/*");
    cluster.ingress("a/open", "h/admin/x/open*");
    cluster.ingress("a/admin", "h/admin/x*", "allowlist-source-range=10.0.0.0/8");
    assertThat(cluster.get("http://h" + path)).isIn("400", "403");
    assertThat(cluster.get("http://h//shop;a/%2F")).startsWith("a/web ");
    assertThat(cluster.get("http://h/admin/x/open")).startsWith("a/open ");
  }

  @Test
  void basicAuthNeedsSecretInSameNamespace() {
    cluster.secret(
        "a/file", "auth", "# team\nann:{PLAIN}x:comment\r\nbob:$2y$31$" + "a".repeat(53) + "\n");
    cluster.secret("a/map", "ann", "{PLAIN}x\n").secret("b/file", "auth", "ann:{PLAIN}x");
    cluster.secret("a/large", "auth", "ann:{PLAIN}x\n".repeat(20_000));
    for (String secret : List.of("file", "a/file", "map", "b/file", "none", "large")) {
      String name = secret.replace('/', '-');
      cluster.ingress(
          "a/" + name,
          name + "/*",
          "auth-type=basic",
          "auth-secret=" + secret,
          "auth-secret-type=auth-" + (secret.equals("map") ? "map" : "file"));
    }
    for (String host : List.of("file", "a-file", "map")) {
      RouteAccessRestrictions access =
          ((RoutingDecision.Authenticate) cluster.decide("http://" + host + "/", "192.0.2.1"))
              .access();
      assertThat(access.basic().orElseThrow().users()).containsOnlyKeys("ann");
      assertThat(access.basic().orElseThrow().users().get("ann").matches(new byte[] {'x'}))
          .isTrue();
    }
    assertThat(cluster.events("a/file")).startsWith("UsersIgnored: 1 ");
    assertThat(List.of("b-file", "none", "large"))
        .allMatch(host ->
            cluster.get("http://" + host + "/").equals("503")
                && cluster.events("a/" + host).contains("auth-secret"));
  }

  private RouteAccessRestrictions.Server server(String host, String url) {
    cluster.ingress("a/" + host, host + "/*", "auth-url=" + url);
    return ((RoutingDecision.Authenticate) cluster.decide("http://" + host + "/", "192.0.2.1"))
        .access()
        .external()
        .orElseThrow()
        .server();
  }

  @Test
  void authUrlResolvesToServiceOrExternalServer() {
    cluster
        .service("sso/auth", "10.244.1.1", "kontiki.io/allowed-namespaces=a")
        .service("a/auth", "10.244.2.2")
        .service("com/example", "10.244.3.3");
    assertThat(
            List.of(
                server("one", "http://auth.sso.svc.cluster.local/x"),
                server("two", "http://auth.sso.svc:80"),
                server("three", "http://auth/x"),
                server("four", "https://example.com/x"),
                server("five", "http://none.sso.svc/x")))
        .map(server ->
            ((RouteAccessRestrictions.Server.Fixed) server).backend().endpoints().toString())
        .containsExactly(
            "[/10.244.1.1:8080]",
            "[/10.244.1.1:8080]",
            "[/10.244.2.2:8080]",
            "[example.com/<unresolved>:443]",
            "[]");
    assertThat(cluster.events("a/five")).startsWith("BackendUnavailable");
    assertThat(server("six", "https://$host/oauth2/auth"))
        .isInstanceOf(RouteAccessRestrictions.Server.SameHost.class);
    cluster.ingress("a/any", "/*", "auth-url=https://$host/oauth2/auth");
    assertThat(cluster.get("http://chosen.example/")).isEqualTo("503");
  }

  @ParameterizedTest
  @CsvSource({
    "/admin/*,/admin",
    "/odata/$metadata*,/odata/$metadata",
    "/odata/$metadata,/odata/$metadata",
    "/v[12]/admin*,/v1/admin"
  })
  void otherRegexIngressDoesNotExposeRestrictedPath(String rule, String path) {
    cluster.ingress("a/web", "h/*");
    cluster.ingress("a/closed", "h" + rule, "allowlist-source-range=10.0.0.0/8");
    cluster.ingress("a/api", "h/api/(.*)", "rewrite-target=/$1");
    assertThat(cluster.get("http://h" + path)).isEqualTo("403");
    assertThat(cluster.get("http://h/api/x")).isEqualTo("a/api /x");
  }

  @Test
  void otherRegexIngressDoesNotWidenOpenPrefix() {
    cluster.ingress("a/closed", "h/*", "allowlist-source-range=10.0.0.0/8");
    cluster.ingress("a/open", "h/pub*");
    cluster.ingress("a/api", "h/api/(.*)", "rewrite-target=/$1");
    assertThat(cluster.get("http://h/publish")).isEqualTo("403");
  }

  @Test
  void longWideRegexDoesNotOutrankRestrictedPath() {
    cluster.ingress("a/web", "h/(.*)(/|$)", "use-regex=true");
    cluster.ingress("a/open", "h/admin/open/.*", "use-regex=true");
    cluster.ingress("a/admin", "h/admin*", "allowlist-source-range=10.0.0.0/8");
    assertThat(List.of("/admin/x", "/ADMIN/x", "/admin/open/x", "/x"))
        .map(path -> cluster.get("http://h" + path))
        .containsExactly("403", "400", "a/open /admin/open/x", "a/web /x");
  }

  @Test
  void authServerCannotSetHopCounter() {
    cluster.ingress(
        "a/web", "h/*", "auth-url=https://a.example/", "auth-response-headers=X_Kontiki-Hops");
    assertThat(cluster.events("a/web")).startsWith("Blocked");
  }
}
