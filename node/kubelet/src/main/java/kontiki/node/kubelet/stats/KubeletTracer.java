package kontiki.node.kubelet.stats;

import io.fabric8.kubernetes.api.model.Pod;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import kontiki.base.tracing.Span;
import kontiki.base.tracing.Tracer;
import kontiki.node.kubelet.settings.TracingSettings;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the spans of pod syncs and requests, and exports them. Does nothing unless configured.
 * Thread-safe.
 */
public final class KubeletTracer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KubeletTracer.class);
  private static final int EXPORT_TIMEOUT_SECONDS = 10;

  private final Optional<ManagedChannel> channel;
  private final Optional<Tracer> tracer;

  /** Used only by the exporting thread. */
  private boolean failing;

  public KubeletTracer(Optional<TracingSettings> settings, InstantSource clock) {
    channel =
        settings
            .map(TracingSettings::collector)
            .map(address ->
                "unix".equals(address.getScheme())
                    ? GrpcChannels.local(Path.of(address.getPath()))
                    : GrpcChannels.open(List.of(address), TlsIdentity.ofPem(null, null, null)));
    tracer =
        settings.map(one ->
            new Tracer("kubelet", one.samplesPerMillion(), clock, new Random(), this::export));
  }

  /**
   * Starts a span. The traceparent header of an authorized client, unless empty, decides on
   * sampling.
   */
  public Span start(String name, String traceparent) {
    return tracer.isEmpty() ? Span.NONE : tracer.get().startServer(name, traceparent);
  }

  /** Runs a pod's sync in a span, whose children are its calls to the container runtime. */
  public <T extends @Nullable Object> T syncPod(Pod pod, Supplier<T> sync) {
    if (tracer.isEmpty()) {
      return sync.get();
    }
    try (Span span = start("syncPod", "")) {
      span.set("k8s.pod.uid", pod.getMetadata().getUid());
      span.set("k8s.pod.name", pod.getMetadata().getName());
      span.set("k8s.namespace.name", pod.getMetadata().getNamespace());
      return ScopedValue.where(Span.CURRENT, span).call(sync::get);
    }
  }

  private void export(ExportTraceServiceRequest batch) {
    try {
      var _ =
          TraceServiceGrpc.newBlockingStub(channel.orElseThrow())
              .withDeadlineAfter(EXPORT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .export(batch);
      failing = false;
    } catch (StatusRuntimeException failure) {
      if (!failing) {
        LOG.warn("event=spans-dropped error=check tracing.endpoint: {}", failure.getMessage());
      }
      failing = true;
    }
  }

  @Override
  public void close() {
    tracer.ifPresent(Tracer::close);
    channel.ifPresent(ManagedChannel::shutdownNow);
  }
}
