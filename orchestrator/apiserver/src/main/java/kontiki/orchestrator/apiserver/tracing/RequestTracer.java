package kontiki.orchestrator.apiserver.tracing;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import kontiki.base.tracing.Span;
import kontiki.base.tracing.Tracer;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.RequestInfo;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the spans of API requests, and sends them to a collector over gRPC. Thread-safe. */
public final class RequestTracer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RequestTracer.class);
  private static final Duration EXPORT_TIMEOUT = Duration.ofSeconds(10);
  private static final int RESPONSE_BYTES_MAX = 1 << 20;

  /** Other clients must not be able to force sampling, or to add spans to a trace. */
  private static final List<String> TRUSTED_GROUPS =
      List.of(ApiUserInfo.MASTERS_GROUP, "system:monitoring");

  private final ManagedChannel collector;
  private final Tracer tracer;

  /** Used only by the exporting thread. */
  private boolean failing;

  public RequestTracer(TracingSettings settings, InstantSource clock, RandomGenerator random) {
    URI address = settings.collector();
    this.collector =
        address.getScheme().equals("unix")
            ? GrpcChannels.local(Path.of(address.getPath()))
            : GrpcChannels.open(List.of(address), TlsIdentity.ofPem(null, null, null));
    this.tracer =
        new Tracer("apiserver", settings.samplesPerMillion(), clock, random, this::export);
  }

  /** Starts the span of an authenticated request. Its query may hold secrets, and is left out. */
  public Span start(ApiRequest request) {
    boolean trusted = !Collections.disjoint(request.user().groups(), TRUSTED_GROUPS);
    Span span =
        tracer.startServer(
            request.method() + route(request.info()), trusted ? request.header("traceparent") : "");
    span.set("http.request.method", request.method());
    span.set("url.path", request.info().path());
    span.set("user_agent.original", request.header("user-agent"));
    span.set("audit-id", request.id());
    return span;
  }

  public void finish(Span span, int status) {
    span.set("http.response.status_code", status);
    if (status >= 500) {
      span.markFailed();
    }
    span.close();
  }

  private static String route(RequestInfo info) {
    if (!info.resourceRequest()) {
      return "";
    }
    return (info.group().isEmpty() ? " /api/" : " /apis/" + info.group() + "/")
        + info.version()
        + (info.namespace().isEmpty() ? "/" : "/namespaces/{:namespace}/")
        + info.resource()
        + (info.name().isEmpty() ? "" : "/{:name}")
        + (info.subresource().isEmpty() ? "" : "/" + info.subresource());
  }

  private void export(ExportTraceServiceRequest batch) {
    try {
      var _ =
          TraceServiceGrpc.newBlockingStub(collector)
              .withDeadlineAfter(EXPORT_TIMEOUT)
              .withMaxInboundMessageSize(RESPONSE_BYTES_MAX)
              .export(batch);
      failing = false;
    } catch (StatusRuntimeException e) {
      if (!failing) {
        LOG.warn(
            "dropping spans: check the collector in --tracing-config-file cause={}",
            e.getMessage());
      }
      failing = true;
    }
  }

  @Override
  public void close() {
    tracer.close();
    collector.shutdownNow();
  }
}
