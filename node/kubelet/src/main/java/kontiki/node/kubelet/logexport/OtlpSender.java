package kontiki.node.kubelet.logexport;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import kontiki.base.net.ProtoMessage;
import kontiki.node.kubelet.logexport.Batch.Outcome;

/**
 * Sends lines by OTLP/HTTP in protobuf, with the attributes of OpenTelemetry's semantic
 * conventions. The few messages are encoded here, which keeps the generated classes out of the
 * executable; a test decodes them with those classes.
 */
final class OtlpSender extends Sender {
  private static final String CONTENT_TYPE = "application/x-protobuf";
  private static final int BAD_REQUEST = 400;
  private static final int INTERNAL_ERROR = 500;

  // Field numbers, named MESSAGE_FIELD.
  private static final int REQUEST_RESOURCE_LOGS = 1;
  private static final int RESOURCE_LOGS_RESOURCE = 1;
  private static final int RESOURCE_LOGS_SCOPE_LOGS = 2;
  private static final int RESOURCE_ATTRIBUTES = 1;
  private static final int SCOPE_LOGS_RECORDS = 2;
  private static final int RECORD_TIME = 1;
  private static final int RECORD_BODY = 5;
  private static final int RECORD_ATTRIBUTES = 6;
  private static final int RECORD_OBSERVED_TIME = 11;
  private static final int ATTRIBUTE_KEY = 1;
  private static final int ATTRIBUTE_VALUE = 2;
  private static final int VALUE_STRING = 1;
  private static final int VALUE_INT = 3;
  private static final int RESPONSE_PARTIAL_SUCCESS = 1;
  private static final int PARTIAL_SUCCESS_REJECTED = 1;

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
      UnknownFieldSet fields = UnknownFieldSet.parseFrom(response.body());
      ByteString partialSuccess =
          ByteString.copyFrom(fields.getField(RESPONSE_PARTIAL_SUCCESS).getLengthDelimitedList());
      List<Long> counts =
          UnknownFieldSet.parseFrom(partialSuccess)
              .getField(PARTIAL_SUCCESS_REJECTED)
              .getVarintList();
      return counts.isEmpty() ? 0 : counts.getLast();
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
        body.write(new ProtoMessage().add(REQUEST_RESOURCE_LOGS, resourceLogs(run, now)).toBytes());
        start = end;
      }
    }
  }

  private ProtoMessage resourceLogs(List<ExportLine> lines, long now) {
    ProtoMessage scope = new ProtoMessage();
    lines.forEach(line -> scope.add(SCOPE_LOGS_RECORDS, logRecord(line, now)));
    return new ProtoMessage()
        .add(RESOURCE_LOGS_RESOURCE, resource(lines.getFirst().origin()))
        .add(RESOURCE_LOGS_SCOPE_LOGS, scope);
  }

  private ProtoMessage resource(LogOrigin origin) {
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
    ProtoMessage resource = new ProtoMessage();
    attributes.forEach(
        (key, value) -> resource.add(RESOURCE_ATTRIBUTES, attribute(key, text(value))));
    ProtoMessage restarts = new ProtoMessage().add(VALUE_INT, origin.restartCount());
    return resource.add(RESOURCE_ATTRIBUTES, attribute("k8s.container.restart_count", restarts));
  }

  private static ProtoMessage logRecord(ExportLine line, long now) {
    ProtoMessage record =
        new ProtoMessage()
            .addFixed64(RECORD_TIME, nanos(line.time()))
            .add(RECORD_BODY, text(line.message()))
            .add(RECORD_ATTRIBUTES, attribute("log.iostream", text(line.stream())))
            .add(RECORD_ATTRIBUTES, attribute("log.record.uid", text(line.id())));
    if (line.partial()) {
      record.add(RECORD_ATTRIBUTES, attribute("logtag", text("P")));
    }
    return record.addFixed64(RECORD_OBSERVED_TIME, now);
  }

  private static ProtoMessage text(String text) {
    return new ProtoMessage().add(VALUE_STRING, text);
  }

  private static ProtoMessage attribute(String key, ProtoMessage value) {
    return new ProtoMessage().add(ATTRIBUTE_KEY, key).add(ATTRIBUTE_VALUE, value);
  }

  private static long nanos(Instant time) {
    return TimeUnit.SECONDS.toNanos(time.getEpochSecond()) + time.getNano();
  }
}
