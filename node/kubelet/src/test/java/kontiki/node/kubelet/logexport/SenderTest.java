package kontiki.node.kubelet.logexport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.node.kubelet.logexport.Batch.Outcome.PENDING;
import static kontiki.node.kubelet.logexport.Batch.Outcome.REJECTED;
import static kontiki.node.kubelet.logexport.Batch.Outcome.SENT;
import static kontiki.node.kubelet.logexport.Batch.Outcome.TOO_LARGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsPartialSuccess;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceResponse;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.logs.v1.ResourceLogs;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import kontiki.node.kubelet.logexport.ExportException.Reason;
import kontiki.node.kubelet.logexport.TestReceiver.ItemError;
import kontiki.node.kubelet.logs.ContainerLog;
import kontiki.node.kubelet.logs.PodLogMetadata;
import kontiki.orchestrator.client.Json;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfSignedCertificates;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Both senders, against a receiver on loopback. */
class SenderTest {
  private static final Instant NOW = Instant.parse("2026-03-04T05:06:07.000000089Z");
  private static final LogOrigin ORIGIN =
      LogOrigin.of(
          new ContainerLog(
              new PodLogMetadata(
                  "shop",
                  "",
                  "web-1",
                  "u1",
                  Map.of("app", "a", "app.kubernetes.io/name", "b"),
                  List.of(new PodLogMetadata.Owner("Deployment", "web"))),
              "nginx",
              2));

  private final TestReceiver receiver = new TestReceiver();
  private final List<ReceiverClient> clients = new ArrayList<>();
  private final Map<String, Service> services = new HashMap<>();

  SenderTest() throws IOException {}

  @AfterEach
  void close() {
    clients.forEach(ReceiverClient::close);
    receiver.close();
  }

  private Sender sender(Map<String, String> secret) throws ExportException {
    ExportConfig config = ExportConfig.parse(secret);
    InstantSource clock = InstantSource.fixed(NOW);
    ReceiverClient client =
        new ReceiverClient(
            config,
            new LogExporter.Services(
                "cluster.local",
                (namespace, name) -> Optional.ofNullable(services.get(namespace + "/" + name))),
            clock);
    clients.add(client);
    return Sender.of(config, client, "n1", clock);
  }

  private static Batch batch(String... messages) {
    return Batch.of(
        IntStream.range(0, messages.length)
            .mapToObj(i -> new ExportLine(ORIGIN, "id" + i, NOW, "stderr", messages[i], false))
            .toList());
  }

  private Batch send(String protocol, String... messages) throws Exception {
    Batch batch = batch(messages);
    assertThat(sender(receiver.secret(protocol)).send(batch)).isEmpty();
    return batch;
  }

  private ExportException failure(Map<String, String> secret) {
    Batch batch = batch("a", "b");
    ExportException failure = assertThrows(ExportException.class, () -> sender(secret).send(batch));
    assertThat(batch.outcomes()).containsOnly(PENDING);
    return failure;
  }

  @Test
  void bulkDocumentHasFilebeatFieldsAndIsStoredOnce() throws Exception {
    String message = "say \"hi\"\n{\"delete\":{}}\0 日本";
    send("opensearch", message);
    assertThat(send("elasticsearch", message).outcomes()).containsExactly(SENT);
    assertThat(receiver.requests.getFirst().path()).isEqualTo("/_index_template/kontiki-logs");
    assertThat(receiver.documents).hasSize(1);
    assertThat(receiver.documents.getFirst().index()).isEqualTo("kontiki-logs-2026.03.04");
    String expected =
        """
        {"@timestamp": "2026-03-04T05:06:07.000000089Z", "stream": "stderr", "message": %s,
         "kubernetes": {"namespace": "shop", "pod": {"name": "web-1", "uid": "u1"},
           "container": {"name": "nginx", "restart_count": 2}, "node": {"name": "n1"},
           "labels": ["app.kubernetes.io/name=b", "app=a"], "deployment": {"name": "web"}}}
        """
            .formatted(Json.text(message));
    assertThat(receiver.documents.getFirst().source())
        .isEqualTo(Json.tree(expected.getBytes(UTF_8)));
  }

  @ParameterizedTest
  @CsvSource({
    "400, index_closed_exception, REFUSED",
    "400, illegal_argument_exception, REFUSED",
    "403, security_exception, CREDENTIALS",
    "404, index_not_found_exception, REFUSED"
  })
  void bulkDropsOnlyLinesWhoseContentIsRejected(int status, String type, Reason reason)
      throws Exception {
    Map<String, ItemError> errors =
        Map.of(
            "bad", new ItemError(400, "mapper_parsing_exception"),
            "later", new ItemError(status, type));
    receiver.itemErrors = document -> errors.get(document.message());
    Batch batch = batch("bad", "later", "good");
    ExportException blocked = sender(receiver.secret("opensearch")).send(batch).orElseThrow();
    assertThat(batch.outcomes()).containsExactly(REJECTED, PENDING, SENT);
    assertThat(blocked.reason()).isEqualTo(reason);
    assertThat(blocked).hasMessageContaining("kontiki-logs-2026.03.04").hasMessageContaining(type);
  }

  @Test
  void indexOfAnotherLogShipperDropsNothing() throws Exception {
    String reason =
        "object mapping for [kubernetes.labels] tried to parse field [null] as object, but found a"
            + " concrete value";
    receiver.itemErrors = _ -> new ItemError(400, "mapper_parsing_exception", reason);
    Batch batch = batch("a", "b");

    assertThat(sender(receiver.secret("opensearch")).send(batch).orElseThrow())
        .hasMessageContaining("set index to a new name");
    assertThat(batch.outcomes()).containsOnly(PENDING);
  }

  @Test
  void otlpReceiverThatFailsForEveryLineDropsNothing() throws Exception {
    receiver.beforeStoring =
        (request, exchange) ->
            request.body().length > 0 && TestReceiver.status(500).respond(request, exchange);
    Batch batch = batch("a", "b", "c");

    assertThat(sender(receiver.secret("otlp")).send(batch).orElseThrow())
        .hasMessageContaining("status 500");
    assertThat(batch.outcomes()).containsOnly(PENDING);
  }

  @Test
  void otlpRequestDecodesWithThePublishedClasses() throws Exception {
    send("otlp", "日本", "");
    ResourceLogs logs = receiver.resources.getFirst();
    assertThat(texts(logs.getResource().getAttributesList()))
        .containsExactlyInAnyOrder(
            "k8s.namespace.name=shop",
            "k8s.pod.name=web-1",
            "k8s.pod.uid=u1",
            "k8s.container.name=nginx",
            "k8s.container.restart_count=2",
            "k8s.node.name=n1",
            "k8s.deployment.name=web",
            "k8s.pod.label.app=a",
            "k8s.pod.label.app.kubernetes.io/name=b",
            "service.name=b");
    LogRecord record = logs.getScopeLogs(0).getLogRecords(0);
    assertThat(Instant.EPOCH.plusNanos(record.getTimeUnixNano())).isEqualTo(NOW);
    assertThat(Instant.EPOCH.plusNanos(record.getObservedTimeUnixNano())).isEqualTo(NOW);
    assertThat(texts(record.getAttributesList()))
        .containsExactly("log.iostream=stderr", "log.record.uid=id0");
    assertThat(receiver.messages).containsExactly("日本", "");
  }

  private static List<String> texts(List<KeyValue> attributes) {
    return attributes.stream()
        .map(a -> a.getKey() + "=" + List.copyOf(a.getValue().getAllFields().values()).getFirst())
        .toList();
  }

  @Test
  void otlpPartialSuccessIsCountedAndNotRetried() throws Exception {
    byte[] response =
        ExportLogsServiceResponse.newBuilder()
            .setPartialSuccess(
                ExportLogsPartialSuccess.newBuilder()
                    .setRejectedLogRecords(2)
                    .setErrorMessage("too old"))
            .build()
            .toByteArray();
    receiver.afterStoring =
        (_, exchange) -> {
          exchange.respond(200, Headers.of("Content-Type", "application/x-protobuf"), response);
          return true;
        };
    assertThat(send("otlp", "a", "b", "c").outcomes())
        .containsExactlyInAnyOrder(REJECTED, REJECTED, SENT);
    assertThat(receiver.requests).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"opensearch, 413", "otlp, 413", "otlp, 400", "otlp, 500"})
  void refusedBatchIsSplitUntilTheLineIsFound(String protocol, int status) throws Exception {
    receiver.beforeStoring =
        (request, exchange) ->
            request.text().contains("culprit")
                && TestReceiver.status(status).respond(request, exchange);
    assertThat(send(protocol, "a", "b", "culprit", "c", "d").outcomes())
        .containsExactly(SENT, SENT, status == 413 ? TOO_LARGE : REJECTED, SENT, SENT);
    assertThat(receiver.messages).containsExactly("a", "b", "c", "d");
  }

  @ParameterizedTest
  @CsvSource({
    "200, REFUSED",
    "400, REFUSED",
    "401, CREDENTIALS",
    "403, CREDENTIALS",
    "404, REFUSED",
    "429, UNAVAILABLE",
    "500, UNAVAILABLE"
  })
  void errorPageDropsNothing(int status, Reason reason) {
    receiver.beforeStoring = TestReceiver.status(status);
    for (String protocol : List.of("opensearch", "otlp")) {
      ExportException failure = failure(receiver.secret(protocol));
      assertThat(failure.reason()).isEqualTo(reason);
      assertThat(failure).hasMessageContaining("status " + status).hasMessageNotContaining("page");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"7|7", "Wed, 4 Mar 2026 05:07:08 GMT|60", "999999999999999999|300", "soon|0"})
  void retryAfterIsReadAndBounded(String header, int seconds) {
    receiver.beforeStoring = TestReceiver.status(503, "Retry-After", header);
    assertThat(failure(receiver.secret("otlp")).retryAfter())
        .isCloseTo(Duration.ofSeconds(seconds), Duration.ofSeconds(1));
  }

  @ParameterizedTest
  @ValueSource(ints = {302, 307})
  void redirectIsNotFollowed(int status) {
    receiver.beforeStoring = TestReceiver.status(status, "Location", "/elsewhere");
    assertThat(failure(receiver.secret("otlp"))).hasMessageContaining("redirects");
    assertThat(receiver.requests).hasSize(1);
  }

  private static SelfSignedCertificates.Pair certificate(String host) {
    return SelfSignedCertificates.generate(CertificateSet.STORE_PEER, List.of(host), Instant.now());
  }

  private void createService(String key, String clusterIp) {
    services.put(
        key, new ServiceBuilder().withNewSpec().withClusterIP(clusterIp).endSpec().build());
  }

  @Test
  void serviceIsReachedAtItsClusterIpAndVerifiedByItsName() throws Exception {
    SelfSignedCertificates.Pair server = certificate("logs.elk.svc");
    SelfSignedCertificates.Pair client = certificate("kubelet");
    try (TestReceiver secure =
        new TestReceiver(
            TlsIdentity.ofPem(server.certificates(), server.key(), client.certificates()),
            TlsServer.ClientAuth.REQUIRED)) {
      Map<String, String> secret = new HashMap<>();
      secret.putAll(Map.of("protocol", "otlp", "token", "t0ken", "headers", "X-Scope-OrgID: a"));
      secret.putAll(Map.of("tls.crt", client.certificates(), "tls.key", client.key()));
      secret.put("ca.crt", server.certificates());
      secret.put("endpoint", "https://logs.elk.svc:" + secure.port());
      createService("elk/logs", "None");
      assertThat(failure(secret)).hasMessageContaining("the Service elk/logs");

      createService("elk/logs", "127.0.0.1");
      createService("elk/other", "127.0.0.1");
      for (Map<String, String> wrong :
          List.of(
              Map.of("ca.crt", client.certificates()),
              Map.of("endpoint", "https://other.elk.svc.cluster.local:" + secure.port()),
              Map.of("endpoint", "https://127.0.0.1:" + secure.port()))) {
        Map<String, String> changed = new HashMap<>(secret);
        changed.putAll(wrong);
        assertThat(failure(changed).reason()).isEqualTo(Reason.TLS);
      }
      assertThat(secure.requests).isEmpty();

      sender(secret).send(batch("a"));
      assertThat(secure.messages).containsExactly("a");
      Headers headers = secure.requests.getFirst().headers();
      assertThat(headers.first("authorization")).hasValue("Bearer t0ken");
      assertThat(headers.first("x-scope-orgid")).hasValue("a");
    }
  }
}
