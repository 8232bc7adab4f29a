package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.node.host.Main;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests the output and input handling of {@code kontiki ctl} against a real API server. */
class CtlSafetyTest {
  private static final String SECRET = "correct-horse";
  private static final String ENCODED = Base64.getEncoder().encodeToString(SECRET.getBytes(UTF_8));

  @TempDir static Path directory;
  private static TestApiServer server;
  private static Path kubeconfig;

  private record Result(int code, String text) {}

  @BeforeAll
  static void start() throws IOException {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    kubeconfig = server.kubeconfig(CertificateSet.API_SERVER, "admin");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Result ctl(Path config, String line) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    String all = "--verbose ctl --kubeconfig=" + config + " -n default " + line;
    return new Result(Main.run(out, out, all.split(" ")), text.toString());
  }

  private static String ok(String line) {
    Result result = ctl(kubeconfig, line);
    assertThat(result.code()).as(result.text()).isZero();
    return result.text();
  }

  private static Path file(String text, Charset charset) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "file", ".yaml"), text, charset);
  }

  private static Path file(String text) throws IOException {
    return file(text, UTF_8);
  }

  @Test
  void printsSecretValuesOnlyOnRequest() throws IOException {
    String secret =
        """
        {apiVersion: v1, kind: Secret, stringData: {password: %s}, metadata: {name: s, annotations: {copy: %1$s,
          kubectl.kubernetes.io/last-applied-configuration: '{"stringData":{"password":"%2$s"}}'}}}
        """;
    ok("apply -f " + file(secret.formatted("earlier", "earlier")));
    Path manifest = file(secret.formatted(SECRET, "earlier"));
    for (String line :
        List.of(
            "apply --dry-run=server -f " + manifest,
            "apply -f " + manifest,
            "describe secret/s",
            "describe secrets",
            "get secrets -o wide",
            "history secret/s",
            "history secret/s -o json",
            "tree secret/s")) {
      assertThat(ok(line)).as(line).isNotEmpty().doesNotContain(SECRET, ENCODED, "earlier");
    }
    assertThat(ok("describe secret/s")).contains("13 bytes");
    assertThat(ok("get secret/s -o yaml")).contains(ENCODED);
  }

  @Test
  void hidesSecretsInsideOtherObjects() throws IOException {
    String revision =
        """
        {apiVersion: apps/v1, kind: ControllerRevision, metadata: {name: r, labels: {step: %s}}, revision: 1,
         data: {manifests: [{apiVersion: v1, kind: Secret, stringData: {password: %s}}]}}
        """;
    ok("apply -f " + file(revision.formatted("first", SECRET)));
    ok("apply -f " + file(revision.formatted("second", SECRET)));
    for (String verb : List.of("describe", "history", "history -o json")) {
      assertThat(ok(verb + " controllerrevision/r"))
          .as(verb)
          .contains("second")
          .doesNotContain(SECRET);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "stringData: {a: 'VALUE}",
        "data: {a: VALUE}",
        "stringData: {a: VALUE}\ntype: VALUE\nmetadata: {name: VALUE_}"
      })
  void errorsDoNotQuoteSecretValues(String rest) throws IOException {
    String start =
        "apiVersion: v1\nkind: Secret\n"
            + (rest.contains("metadata") ? "" : "metadata: {name: bad}\n");
    Result result = ctl(kubeconfig, "create -f " + file(start + rest.replace("VALUE", SECRET)));
    assertThat(result.code()).isOne();
    assertThat(result.text()).doesNotContain(SECRET);
  }

  /** CVE-2021-25743. */
  @Test
  void escapesControlCharactersInOutput() throws IOException {
    String text = "a\\e[2J\\x9b\\r\\u202eb";
    ok(
        "create -f "
            + file(
                """
                {apiVersion: v1, kind: ConfigMap, metadata: {name: c, annotations: {note: "TEXT"}}, data: {key: "TEXT"}}
                ---
                {apiVersion: v1, kind: Event, metadata: {name: e}, type: Normal, reason: "TEXT", message: "TEXT",
                 involvedObject: {kind: ConfigMap, name: c, namespace: default}}
                ---
                {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: "TEXT"}}
                """
                    .replace("TEXT", text)));
    for (String line :
        List.of(
            "describe configmap/c",
            "get events",
            "get roles -o name",
            "describe roles",
            "get configmap/c -o custom-columns=A:.data.key",
            "get configmap/\033[2J")) {
      assertThat(ctl(kubeconfig, line).text())
          .as(line)
          .contains("[2J")
          .doesNotContain("\033", "\233", "\r", Character.toString(0x202e));
    }
    assertThat(ok("get configmap/c -o jsonpath={.data.key}")).startsWith("a\033[2J");
  }

  /** CVE-2019-11250 and CVE-2020-8565. */
  @ParameterizedTest
  @ValueSource(strings = {"TOKEN", "\"TOKEN\\nmore\"", "'TOKEN"})
  void tokenNeverAppearsInLogsOrErrors(String token) throws IOException {
    Path config =
        file(
            """
            current-context: c
            contexts: [{name: c, context: {cluster: c, user: u}}]
            clusters: [{name: c, cluster: {server: '%s', certificate-authority: '%s'}}]
            users: [{name: u, user: {token: %s}}]
            """
                .formatted(
                    server.url(),
                    server.pki().caCertificate(CertificateSet.API_SERVER),
                    token.replace("TOKEN", SECRET)));
    Logger logger = (Logger) LoggerFactory.getLogger("kontiki");
    Level before = logger.getLevel();
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.TRACE);
    try {
      Result result = ctl(config, "get pods");
      assertThat(result.code()).isOne();
      assertThat(result.text()).doesNotContain(SECRET);
    } finally {
      logger.setLevel(before);
      logger.detachAppender(log);
    }
    assertThat(log.list)
        .noneMatch(event ->
            (event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()))
                .contains(SECRET));
  }

  @Test
  void readsManifestsInAnyEncoding() throws IOException {
    String yaml = "\uFEFFapiVersion: v1\r\nkind: ConfigMap\r\nmetadata: {name: %s}\r\n---\r\n";
    String json =
        "{\n\t\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\", \"metadata\": {\"name\": \"%s\"}}";
    for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      for (String form : List.of(yaml, json)) {
        Path file = file("\uFEFF" + form.formatted("a") + form.formatted("b"), charset);
        assertThat(ok("apply --dry-run=server -f " + file))
            .isEqualTo(
                "configmap/a created (server dry run)\nconfigmap/b created (server dry run)\n");
      }
    }
    assertThat(ctl(kubeconfig, "apply -f " + file(json.formatted("a"), UTF_16LE)).text())
        .contains("save it as UTF-8");
    Result empty = ctl(kubeconfig, "apply -f " + file("---\n"));
    assertThat(empty.code()).isOne();
    assertThat(empty.text()).contains("no objects passed to apply");
  }

  @Test
  void readsKubeconfigsInAnyEncoding() throws IOException {
    String text = Files.readString(kubeconfig);
    for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      Path saved =
          file("\uFEFF---\r\n---\r\n" + text.replace("\n", "\r\n") + "\r\n---\r\n", charset);
      assertThat(ctl(saved, "get namespace/default -o name"))
          .isEqualTo(new Result(0, "namespace/default\n"));
    }
    assertThat(ctl(file(text + "\n---\n" + text), "get pods").text()).contains("2 YAML documents");
  }
}
