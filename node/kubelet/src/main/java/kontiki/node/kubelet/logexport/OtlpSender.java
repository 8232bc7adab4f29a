package kontiki.node.kubelet.logexport;

import static kontiki.base.tracing.OtlpValues.attribute;

import com.google.protobuf.InvalidProtocolBufferException;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceResponse;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.logs.v1.ResourceLogs;
import io.opentelemetry.proto.logs.v1.ScopeLogs;
import io.opentelemetry.proto.resource.v1.Resource;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import kontiki.base.tracing.OtlpValues;
import kontiki.node.kubelet.logexport.Batch.Outcome;

/**
 * Sends lines by OTLP/HTTP in protobuf, with the attributes of OpenTelemetry's semantic
 * conventions.
 */
final class OtlpSender extends Sender {
  private static final String CONTENT_TYPE = "application/x-protobuf";
  private static final int BAD_REQUEST = 400;
  private static final int INTERNAL_ERROR = 500;

  private final ReceiverClient receiver;
  private final String node;
  private final InstantSource clock;

  OtlpSender(ReceiverClient receiver, String node, InstantSource clock) {
    this.receiver = receiver;
    this.node = node;
    this.clock = clock;
  }

  @Override
  Result request(Batch batch) throws ExportException, InterruptedException {
    ReceiverClient.Response response = post(batch.lines());
    if (response.status() == PAYLOAD_TOO_LARGE) {
      return new Result.Split(Outcome.TOO_LARGE);
    }
    if (response.status() == BAD_REQUEST) {
      // A server that also rejects a request without lines is not an OTLP receiver.
      if (post(List.of()).status() == BAD_REQUEST) {
        throw receiver.failure(response);
      }
      return new Result.Split(Outcome.REJECTED);
    }
    // OTLP forbids sending the same data again after a 500.
    if (response.status() == INTERNAL_ERROR && post(List.of()).isSuccess()) {
      return new Result.Failed(receiver.failure(response));
    }
    if (!response.isSuccess()) {
      throw receiver.failure(response);
    }
    int rejected = Math.clamp(rejectedCount(response), 0, batch.size());
    batch.setAll(Outcome.SENT);
    // The response does not say which lines were rejected, and they must not be sent again.
    batch.part(0, rejected).setAll(Outcome.REJECTED);
    return new Result.Done();
  }

  private ReceiverClient.Response post(List<ExportLine> lines)
      throws ExportException, InterruptedException {
    return receiver.post("", CONTENT_TYPE, gzip(out -> write(lines, out)));
  }

  private long rejectedCount(ReceiverClient.Response response) throws ExportException {
    if (response.body().length > 0
        && !response.headers().firstValue("Content-Type").orElse("").startsWith(CONTENT_TYPE)) {
      throw receiver.failure(response);
    }
    try {
      return ExportLogsServiceResponse.parseFrom(response.body())
          .getPartialSuccess()
          .getRejectedLogRecords();
    } catch (InvalidProtocolBufferException malformed) {
      throw receiver.failure(response);
    }
  }

  /** Writes one resource for each run of lines from the same container. */
  private void write(List<ExportLine> lines, OutputStream body) throws IOException {
    long now = nanos(clock.instant());
    int start = 0;
    for (int end = 1; end <= lines.size(); end++) {
      if (end == lines.size() || !lines.get(end).origin().equals(lines.get(start).origin())) {
        List<ExportLine> run = lines.subList(start, end);
        // Concatenated messages are read as one, so only one run is in memory at a time.
        ExportLogsServiceRequest.newBuilder()
            .addResourceLogs(resourceLogs(run, now))
            .build()
            .writeTo(body);
        start = end;
      }
    }
  }

  private ResourceLogs.Builder resourceLogs(List<ExportLine> lines, long now) {
    ScopeLogs.Builder scope = ScopeLogs.newBuilder();
    lines.forEach(line -> scope.addLogRecords(logRecord(line, now)));
    return ResourceLogs.newBuilder()
        .setResource(resource(lines.getFirst().origin()))
        .addScopeLogs(scope);
  }

  private Resource.Builder resource(LogOrigin origin) {
    Map<String, String> attributes = new TreeMap<>();
    attributes.put("k8s.namespace.name", origin.namespace());
    attributes.put("k8s.pod.name", origin.pod());
    attributes.put("k8s.pod.uid", origin.podUid());
    attributes.put("k8s.container.name", origin.container());
    attributes.put("k8s.node.name", node);
    Optional<String> kind = origin.workloadKind();
    kind.ifPresent(name -> attributes.put("k8s." + name + ".name", origin.ownerName()));
    attributes.put(
        "service.name",
        origin
            .labels()
            .getOrDefault(
                "app.kubernetes.io/name", kind.isPresent() ? origin.ownerName() : origin.pod()));
    origin.labels().forEach((key, value) -> attributes.put("k8s.pod.label." + key, value));
    Resource.Builder resource = Resource.newBuilder();
    attributes.forEach((key, value) -> resource.addAttributes(attribute(key, value)));
    return resource.addAttributes(attribute("k8s.container.restart_count", origin.restartCount()));
  }

  private static LogRecord.Builder logRecord(ExportLine line, long now) {
    LogRecord.Builder record =
        LogRecord.newBuilder()
            .setTimeUnixNano(nanos(line.time()))
            .setObservedTimeUnixNano(now)
            .setBody(OtlpValues.text(line.message()))
            .addAttributes(attribute("log.iostream", line.stream()))
            .addAttributes(attribute("log.record.uid", line.id()));
    return line.partial() ? record.addAttributes(attribute("logtag", "P")) : record;
  }

  private static long nanos(Instant time) {
    return TimeUnit.SECONDS.toNanos(time.getEpochSecond()) + time.getNano();
  }
}
