package kontiki.node.reach;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests {@code ctl check-ingress} on files. {@code ReachTest} runs it on a cluster. */
class CheckIngressCommandTest {
  private static final String PREFIX = "nginx.ingress.kubernetes.io/";

  @TempDir Path directory;
  private String out = "";

  private static String ingress(String annotation) {
    return """
    apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: web
      annotations:
        %s
    spec:
      ingressClassName: internal
      tls:
      rules:
      -
      - host: web.${DOMAIN}
        http:
          paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]
    """
        .formatted(PREFIX + annotation);
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(directory.resolve(name).getParent());
    Files.writeString(directory.resolve(name), text);
  }

  private int check(String... flags) {
    StringWriter text = new StringWriter();
    int code =
        new CommandLine(new CheckIngressCommand())
            .setOut(new PrintWriter(text))
            .setErr(new PrintWriter(text))
            .execute(
                Stream.concat(Stream.of("-f", directory.toString()), Stream.of(flags))
                    .toArray(String[]::new));
    out = text.toString();
    return code;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          limit-rps: 5                       | 0 | SAME    | same: 1
          rate-limit: "5"                    | 0 | SAME    | no effect, as in ingress-nginx
          custom-http-errors: "404"          | 3 | DIFFERS | custom-http-errors
          auth-url: http://sso.auth.svc/     | 3 | DIFFERS | annotate --overwrite service sso
          auth-tls-secret: ca                | 3 | BLOCKED | auth-tls-secret
          auth-url: https://sso.${DOMAIN}/   | 4 | UNKNOWN | Render the file
          auth-url: [a]                      | 4 | UNKNOWN | cannot be read
          """)
  void saysWhatWouldDiffer(String annotation, int code, String verdict, String text)
      throws IOException {
    write("web.yaml", ingress(annotation));
    assertThat(check()).as(out).isEqualTo(code);
    assertThat(out).startsWith(verdict).contains("web.yaml: Ingress default/web", text);
    assertThat(check("-o", "json")).isEqualTo(code);
    assertThat(Json.parseObject(out).objects("items").getFirst().string("verdict"))
        .isEqualTo(verdict);
  }

  /** Each Ingress is a list of path=Service. The second is a canary. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /a=web /b=web | /a=new /b=new | 0 | same: 2
          /a=web /b=api | /a=new /b=api | 0 | same: 2
          /a=web /b=web | /a=new        | 3 | also gets requests for the path /b
          /a=web        | /a=new /b=new | 3 | no requests to the Service default/new:80 at all
          /a=web /b=new | /a=new        | 3 | only the older of the two decides
          """)
  void reportsCanariesThatIngressNginxAttachesToAService(
      String main, String canary, int code, String text) throws IOException {
    write("a.yaml", withPaths("a", "canary: 'false'", main));
    write("b.yaml", withPaths("b", "canary: 'true'", canary));
    assertThat(check()).as(out).isEqualTo(code);
    assertThat(out).contains(text);
  }

  @Test
  void reportsASnippetThatIngressNginxDoesNotApplyToAPrefix() throws IOException {
    write("a.yaml", withPaths("a", "server-snippet: 'location ~ /secret { deny all; }'", "/=web"));
    assertThat(check()).as(out).isZero();
    write("b.yaml", withPaths("b", "use-regex: 'false'", "/b/secret=web"));
    assertThat(check()).as(out).isEqualTo(3);
    assertThat(out).contains("ingress-nginx exempts");
  }

  private static String withPaths(String name, String annotation, String paths) {
    String list =
        paths.replaceAll(
            "(\\S+)=(\\S+)",
            "{path: $1, pathType: Prefix, backend: {service: {name: $2, port: {number: 80}}}},");
    return ingress(annotation)
        .replaceFirst("name: web", "name: " + name)
        .replaceFirst("paths: .*", "paths: [" + list + "]");
  }

  @Test
  void usesTheOtherObjectsOfTheFiles() throws IOException {
    write("web.yaml", ingress("auth-url: http://sso.auth.svc/"));
    write(
        "sso.json",
        """
        {"kind": "List", "items": [{"apiVersion": "v1", "kind": "Service", "spec": {}, "metadata":
          {"name": "sso", "namespace": "auth", "annotations": {"kontiki.io/allowed-namespaces": "shop"}}}]}
        """);
    assertThat(check("-n", "shop")).as(out).isZero();
    write(
        "settings.yaml",
        """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: controller, labels: {app.kubernetes.io/name: ingress-nginx}}
        data: {allow-snippet-annotations: "true", whitelist-source-range: 10.0.0.0/8}
        ---
        apiVersion: networking.k8s.io/v1
        kind: IngressClass
        metadata: {name: internal}
        spec: {controller: example.com/other}
        """);
    assertThat(check("-n", "shop")).isEqualTo(3);
    assertThat(out).contains("as annotations: whitelist-source-range", "skipped: 1, differs: 1");
  }

  @Test
  void findsChartValuesAndSurvivesOtherFiles() throws IOException {
    write("a/values.yaml", "web:\n  ingress:\n    annotations: {" + PREFIX + "satisfy: any}");
    write(
        "a/application.yaml",
        "kind: Application\nspec:\n  values: |\n    annotations: {" + PREFIX + "use-regex: true}");
    write("a/template.yaml", "{{- if .Values.ingress.enabled }}\nkind: Ingress\n{{- end }}");
    write("a/old.yaml", "apiVersion: extensions/v1beta1\nkind: Ingress\nspec: {}");
    write("a/unrelated.yaml", "- [");
    write("b/web.yaml", ingress("mirror-target: https://a.example").replace("internal", "nginx"));
    Files.write(
        directory.resolve("b/windows.yaml"),
        ingress("limit-rps: 5")
            .replace("internal", "nginx")
            .replace("\n", "\r\n")
            .getBytes(StandardCharsets.UTF_16));
    assertThat(check()).isEqualTo(1);
    assertThat(out).contains("found no Ingress", "add -R");
    assertThat(check("-R")).isEqualTo(3);
    assertThat(out)
        .contains("values .web.ingress.annotations", ".spec.values.annotations", "template.yaml")
        .contains("same: 2, unknown: 2, differs: 1, blocked: 2")
        .doesNotContain("unrelated");
  }

  @ParameterizedTest
  @CsvSource({
    "traefik, nginx.ingress.kubernetes.io/limit-rps",
    "internal, example.com/owner",
    "internal, traefik.ingress.kubernetes.io/router.priority",
    "nginx, nginx.org/keepalive",
    "kontiki, traefik.ingress.kubernetes.io/router.tls"
  })
  void doesNotJudgeTheIngressOfAnotherController(String name, String key) throws IOException {
    write("web.yaml", ingress("x: 5").replace(PREFIX + "x", key).replace("internal", name));
    assertThat(check()).as(out).isEqualTo(4);
    assertThat(out).startsWith("UNKNOWN");
  }

  @Test
  void reportsWhatOtherObjectsDoToAnIngress() throws IOException {
    String web = ingress("limit-rps: 5");
    write("a.yaml", web);
    write("b.yaml", web.replace("internal", "nginx").replace("web.", "other."));
    assertThat(check()).isEqualTo(3);
    assertThat(out).contains("internal, nginx would share one address", "differs: 2");
    write("b.yaml", web.replace("  name: web", "  namespace: shop\n  name: web"));
    assertThat(check()).isEqualTo(3);
    assertThat(out).contains("namespace shop is not served on the host", "differs: 2");
    write("b.yaml", ingress("auth-tls-secret: ca"));
    assertThat(check()).isEqualTo(3);
    assertThat(out).contains("blocked: 2");
    write(
        "b.yaml",
        ingress("satisfy: any\n    kontiki.io/ignore-restrictions: " + PREFIX + "satisfy"));
    assertThat(check()).isEqualTo(3);
    assertThat(out).contains("turns off " + PREFIX + "satisfy", "same: 1, differs: 1");
    write(
        "b.yaml",
        "{apiVersion: v1, kind: ConfigMap, data: {block-cidrs: 10.0.0.0/8}, metadata: {name: c,"
            + " labels: {app.kubernetes.io/name: ingress-nginx}}}");
    assertThat(check()).isEqualTo(3);
    assertThat(out).startsWith("BLOCKED").contains("default/c has restrictions");
  }

  @Test
  void rejectsBadArguments() {
    assertThat(check("-o", "yaml")).isEqualTo(2);
    assertThat(check("-f", directory.resolve("none").toString())).isEqualTo(1);
    assertThat(out).contains("does not exist");
  }
}
