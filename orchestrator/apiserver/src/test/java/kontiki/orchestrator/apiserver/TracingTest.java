package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceResponse;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import io.opentelemetry.proto.trace.v1.Span;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the spans that {@code --tracing-config-file} sends to a collector. */
class TracingTest {
  private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
  private static final String PARENT = "b7ad6b7169203331";
  private static final String MAPS = "/api/v1/namespaces/default/configmaps";

  private final BlockingQueue<Span> spans = new LinkedBlockingQueue<>();

  private final class Collector extends TraceServiceGrpc.TraceServiceImplBase {
    @Override
    public void export(
        ExportTraceServiceRequest batch, StreamObserver<ExportTraceServiceResponse> out) {
      spans.addAll(batch.getResourceSpans(0).getScopeSpans(0).getSpansList());
      out.onNext(ExportTraceServiceResponse.getDefaultInstance());
      out.onCompleted();
    }
  }

  @Test
  void onlyTrustedClientsContinueTheirTraces(@TempDir Path directory) throws Exception {
    Path socket = directory.resolve("otlp.sock");
    Path file =
        Files.writeString(
            directory.resolve("tracing.yaml"),
            "apiVersion: apiserver.config.k8s.io/v1\nkind: TracingConfiguration\nendpoint: unix://"
                + socket);
    Path tokens = Files.writeString(directory.resolve("tokens.csv"), "t0ken,tenant,1\n");
    String header = "00-" + TRACE + "-" + PARENT + "-01";
    try (var _ = new TestGrpcServer(socket, new Collector().bindService());
        TestApiServer server =
            TestApiServer.withFlags(
                directory,
                EtcdProcess.createPki(directory),
                new MemoryStorage(),
                "--tracing-config-file=" + file,
                "--token-auth-file=" + tokens);
        TestClient admin = new TestClient(server);
        TestClient tenant = TestClient.withToken(server, "t0ken")) {
      tenant.withHeader("traceparent", header).get("/api").ok();
      admin.withHeader("traceparent", "00-malformed").get("/api").ok();
      admin.withHeader("traceparent", header).post(MAPS, "{'metadata':{'name':'m'}}").ok();

      Span write = spans.poll(60, TimeUnit.SECONDS);
      Span request = spans.poll(60, TimeUnit.SECONDS);
      assertThat(request.getName()).isEqualTo("POST /api/v1/namespaces/{:namespace}/configmaps");
      assertThat(request.getTraceId()).isEqualTo(ByteString.fromHex(TRACE));
      assertThat(request.getParentSpanId()).isEqualTo(ByteString.fromHex(PARENT));
      assertThat(write.getParentSpanId()).isEqualTo(request.getSpanId());
      assertThat(Instant.ofEpochSecond(0, request.getEndTimeUnixNano()))
          .isBetween(Instant.now().minusSeconds(600), Instant.now());
    }
  }
}
