package kontiki.node.kubelet.logexport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import kontiki.node.kubelet.logexport.Batch.Outcome;
import kontiki.node.kubelet.logexport.ExportException.Reason;
import kontiki.orchestrator.client.Json;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends lines to the bulk API of Elasticsearch or OpenSearch, with Filebeat's field names. A line's
 * index and ID depend only on the line, so sending it again gives a conflict and no duplicate.
 */
final class BulkSender extends Sender {
  private static final String BULK =
      "/_bulk?filter_path=items.*.status,items.*.error.type,items.*.error.caused_by.type"
          + ",items.*.error.reason";
  private static final String TEMPLATE_NAME = "kontiki-logs";

  /** Without it, a first message that looks like a date makes the index reject all other text. */
  private static final String TEMPLATE =
      """
      {"index_patterns": ["kontiki-logs*"], "priority": 1, "template": {"mappings": {
        "date_detection": false,
        "dynamic_templates": [
          {"strings": {"match_mapping_type": "string", "mapping": {"type": "keyword"}}}],
        "properties": {"@timestamp": {"type": "date_nanos"}, "message": {"type": "text"}}}}}
      """;

  /** The errors that a document's content causes. All others can be fixed at the receiver. */
  private static final Set<String> DOCUMENT_ERRORS =
      Set.of(
          "mapper_parsing_exception",
          "document_parsing_exception",
          "max_bytes_length_exceeded_exception");

  /** A mapping error that names a metadata field affects every line, whatever its text. */
  private static final Pattern METADATA_CONFLICT =
      Pattern.compile("(\\[\\d+:\\d+] )?[^\\[]{0,80}\\[kubernetes[.\\]]");

  private static final int CONFLICT = 409;
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("uuuu.MM.dd", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private final ReceiverClient receiver;
  private final String index;
  private final String node;
  private boolean needsTemplate;

  BulkSender(ReceiverClient receiver, String index, String node) {
    this.receiver = receiver;
    this.index = index;
    this.node = node;
    this.needsTemplate = index.startsWith(TEMPLATE_NAME);
  }

  @Override
  Result request(Batch batch) throws ExportException, InterruptedException {
    if (needsTemplate) {
      createTemplate();
    }
    ReceiverClient.Response response =
        receiver.post(BULK, "application/x-ndjson", gzip(out -> write(batch.lines(), out)));
    if (response.status() == PAYLOAD_TOO_LARGE) {
      return new Result.Split(Outcome.TOO_LARGE);
    }
    if (!response.isSuccess()) {
      throw receiver.failure(response);
    }
    JsonNode items;
    try {
      items = JsonMapper.shared().readTree(response.body()).path("items");
    } catch (JacksonException notJson) {
      throw receiver.failure(response);
    }
    if (!items.isArray() || items.size() != batch.size()) {
      throw receiver.failure(response);
    }
    return recordOutcomes(batch, items);
  }

  /** Leaves an existing template as it is, and continues if the user may not create one. */
  private void createTemplate() throws ExportException, InterruptedException {
    ReceiverClient.Response response =
        receiver.post(
            "/_index_template/" + TEMPLATE_NAME + "?create=true",
            "application/json",
            gzip(out -> out.write(TEMPLATE.getBytes(UTF_8))));
    if (response.status() == 401 || ReceiverClient.isTemporary(response.status())) {
      throw receiver.failure(response);
    }
    needsTemplate = false;
  }

  private Result recordOutcomes(Batch batch, JsonNode items) throws ExportException {
    Result result = new Result.Done();
    ExportException overloaded = null;
    for (int i = 0; i < batch.size(); i++) {
      JsonNode item = items.path(i).path("create");
      int status = item.path("status").asInt(0);
      JsonNode error = item.path("error");
      if (status / 100 == 2 || status == CONFLICT) {
        batch.outcomes().set(i, Outcome.SENT);
      } else if (METADATA_CONFLICT.matcher(error.path("reason").asString("")).lookingAt()) {
        String message =
            "the index %s maps the fields below kubernetes in another way, as other log shippers"
                + " do: set index to a new name";
        result =
            new Result.Blocked(
                new ExportException(
                    Reason.REFUSED, message.formatted(indexOf(batch.lines().get(i)))));
      } else if (DOCUMENT_ERRORS.contains(type(error))
          || DOCUMENT_ERRORS.contains(type(error.path("caused_by")))) {
        batch.outcomes().set(i, Outcome.REJECTED);
      } else if (ReceiverClient.isTemporary(status)) {
        if (overloaded == null) {
          overloaded = itemFailure(Reason.UNAVAILABLE, batch.lines().get(i), item);
        }
      } else if (result instanceof Result.Done) {
        Reason reason = status == 401 || status == 403 ? Reason.CREDENTIALS : Reason.REFUSED;
        result = new Result.Blocked(itemFailure(reason, batch.lines().get(i), item));
      }
    }
    if (overloaded != null) {
      throw overloaded;
    }
    return result;
  }

  private ExportException itemFailure(Reason reason, ExportLine line, JsonNode item) {
    return new ExportException(
        reason,
        "the index %s refused lines with status %d (%s): check the index and the user's permissions"
            .formatted(indexOf(line), item.path("status").asInt(0), type(item.path("error"))));
  }

  private static String type(JsonNode error) {
    String type = error.path("type").asString("");
    return type.matches("[a-z_]{1,80}") ? type : "unknown error";
  }

  private String indexOf(ExportLine line) {
    return index
        .replace("{date}", DATE.format(line.time()))
        .replace("{namespace}", line.origin().namespace());
  }

  /** Only the message and the metadata need escaping: the other values have a fixed alphabet. */
  private void write(List<ExportLine> lines, OutputStream gzip) throws IOException {
    OutputStream out = new BufferedOutputStream(gzip);
    LogOrigin origin = null;
    byte[] metadata = {};
    for (ExportLine line : lines) {
      if (!line.origin().equals(origin)) {
        origin = line.origin();
        metadata = Json.write(metadata(origin));
      }
      String action =
          "{\"create\":{\"_index\":\"" + indexOf(line) + "\",\"_id\":\"" + line.id() + "\"}}\n";
      String time = "{\"@timestamp\":\"" + TIME.format(line.time()) + "\",";
      String log = line.partial() ? "\"log\":{\"flags\":[\"partial\"]}," : "";
      String stream = "\"stream\":\"" + line.stream() + "\",";
      out.write((action + time + log + stream + "\"message\":").getBytes(UTF_8));
      out.write(Json.write(line.message()));
      out.write(",\"kubernetes\":".getBytes(UTF_8));
      out.write(metadata);
      out.write("}\n".getBytes(UTF_8));
    }
    out.flush();
  }

  /** Labels are a list, because the keys app and app.kubernetes.io/name collide as fields. */
  private Map<String, Object> metadata(LogOrigin origin) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("namespace", origin.namespace());
    fields.put("pod", Map.of("name", origin.pod(), "uid", origin.podUid()));
    fields.put(
        "container", Map.of("name", origin.container(), "restart_count", origin.restartCount()));
    fields.put("node", Map.of("name", node));
    fields.put(
        "labels",
        origin.labels().entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .sorted()
            .toList());
    origin.workloadKind().ifPresent(kind -> fields.put(kind, Map.of("name", origin.ownerName())));
    return fields;
  }
}
