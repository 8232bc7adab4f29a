package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ObjectConverter;
import kontiki.orchestrator.apiserver.registry.ObjectReader.ObjectList;

/**
 * Writes a list item by item. Items cached in the requested format are copied as bytes, and the
 * others are decoded a few at a time, so that even a long list uses little memory.
 */
record ListWriter(ResourceType type, ResponseFormat format, ObjectList list) {
  /** The number of custom resources per call to a conversion webhook. */
  private static final int CONVERSION_BATCH_SIZE = 500;

  /** A call also ends once its decoded objects need this much memory. */
  static final long CONVERSION_BATCH_BYTES = 4 << 20;

  /** Marks the position of the items in an encoded list envelope. */
  private static final String ITEMS_PLACEHOLDER = "the-items-of-this-list";

  /** Matches a newline followed by a non-empty line. */
  private static final Pattern LINE = Pattern.compile("\\n(?=[^\\n])");

  /** Writes the whole list. {@code include} is the includeObject parameter, for table rows. */
  void write(OutputStream out, TableConverter tables, String include) throws IOException {
    if (format.media() == ResponseFormat.Media.PROTOBUF) {
      writeProtobuf(out);
      return;
    }
    switch (format.view()) {
      case WHOLE -> {
        if (format.equals(ResponseFormat.PLAIN) && isStoredVersion()) {
          splice(out);
        } else {
          writeText(out, envelope(), "items", this::withoutType);
        }
      }
      case PARTIAL ->
          writeText(out, envelope(), "items", item -> ResponseWriter.partial(item, format));
      case TABLE ->
          writeText(
              out,
              tables.header(type, format, metadata()),
              "rows",
              tables.rowMapper(type, format, include));
    }
  }

  /** Returns the list object without its items. */
  private JsonObject envelope() {
    boolean partial = format.view() == ResponseFormat.View.PARTIAL;
    return new JsonObject()
        .put("kind", partial ? "PartialObjectMetadataList" : type.listKind())
        .put("apiVersion", partial ? "meta.k8s.io/" + format.version() : type.apiVersion())
        .put("metadata", metadata());
  }

  private JsonObject metadata() {
    JsonObject metadata = JsonObject.of("resourceVersion", Long.toString(list.revision()));
    // Kubernetes omits an empty token, except from a list of whole custom resources.
    boolean isCustom = type.custom() != null && format.view() == ResponseFormat.View.WHOLE;
    if (isCustom || !list.continueToken().isEmpty()) {
      metadata.put("continue", list.continueToken());
    }
    metadata.putUnlessNull("remainingItemCount", list.remaining());
    return metadata;
  }

  private boolean isStoredVersion() {
    return list.items().stream().allMatch(item -> ResponseWriter.isStoredVersion(item, type));
  }

  /** Removes kind and apiVersion, which list items of built-in kinds omit. */
  private JsonObject withoutType(JsonObject item) {
    if (type.builtin()) {
      item.remove("kind");
      item.remove("apiVersion");
    }
    return item;
  }

  /** Returns the items converted to the requested version. */
  private Iterator<JsonObject> converted() {
    return batches().stream()
        .flatMap(items ->
            ObjectConverter.convertAll(items.stream().map(CachedObject::tree).toList(), type)
                .stream())
        .iterator();
  }

  /**
   * Splits the items into those that are decoded together. Only items that a conversion webhook
   * needs share a batch, because decoded objects can be many times larger than their JSON.
   */
  private List<List<CachedObject>> batches() {
    List<CachedObject> items = list.items();
    int maxItems = type.builtin() || isStoredVersion() ? 1 : CONVERSION_BATCH_SIZE;
    List<List<CachedObject>> batches = new ArrayList<>();
    int start = 0;
    long bytes = 0;
    for (int end = 1; end <= items.size(); end++) {
      bytes += items.get(end - 1).estimatedSize().memoryBytes();
      if (end == items.size() || end - start == maxItems || bytes >= CONVERSION_BATCH_BYTES) {
        batches.add(items.subList(start, end));
        start = end;
        bytes = 0;
      }
    }
    return batches;
  }

  /** Concatenates the cached bytes of the items. */
  private void splice(OutputStream out) throws IOException {
    byte[] begin = ascii("{");
    byte[] next = ascii(",{");
    Frame frame = Frame.of(format, envelope(), "items");
    out.write(frame.before);
    boolean first = true;
    for (CachedObject item : list.items()) {
      int from = type.builtin() ? item.bodyOffset() : 1;
      out.write(first ? begin : next);
      out.write(item.json(), from, item.json().length - from);
      first = false;
    }
    out.write(frame.after);
  }

  private void writeText(
      OutputStream out, JsonObject envelope, String key, Function<JsonObject, JsonObject> transform)
      throws IOException {
    if (list.items().isEmpty()) {
      out.write(ResponseWriter.encode(format, envelope.put(key, new JsonArray())));
      return;
    }
    Frame frame = Frame.of(format, envelope, key);
    out.write(frame.before);
    boolean first = true;
    for (Iterator<JsonObject> items = converted(); items.hasNext(); ) {
      if (!first) {
        out.write(frame.between);
      }
      first = false;
      frame.write(out, ResponseWriter.encode(format, transform.apply(items.next())));
    }
    out.write(frame.after);
  }

  /**
   * The size of all items comes first. Their encodings would be a second copy of the list, so under
   * memory pressure they are released and built again.
   */
  private void writeProtobuf(OutputStream out) throws IOException {
    boolean cached = format.view() == ResponseFormat.View.WHOLE && isStoredVersion();
    Function<CachedObject, byte[]> encoder =
        cached ? CachedObject::protobuf : softlyCachingEncoder();
    long size = 0;
    for (CachedObject item : list.items()) {
      size += KubernetesProtobuf.itemBytes(encoder.apply(item).length);
    }
    out.write(KubernetesProtobuf.listHead(envelope(), size));
    for (CachedObject item : list.items()) {
      byte[] message = encoder.apply(item);
      out.write(KubernetesProtobuf.itemHead(message.length));
      out.write(message);
    }
    out.write(KubernetesProtobuf.listEnd());
  }

  private Function<CachedObject, byte[]> softlyCachingEncoder() {
    StructType shape =
        format.view() == ResponseFormat.View.WHOLE
            ? BuiltinSchemas.of(type)
            : BuiltinSchemas.struct("meta/v1", "PartialObjectMetadata");
    IdentityHashMap<CachedObject, SoftReference<byte[]>> messages = new IdentityHashMap<>();
    return item -> {
      SoftReference<byte[]> known = messages.get(item);
      byte[] message = known == null ? null : known.get();
      if (message == null) {
        message =
            KubernetesProtobuf.encodeMessage(ObjectConverter.convert(item.tree(), type), shape);
        messages.put(item, new SoftReference<>(message));
      }
      return message;
    };
  }

  /**
   * An encoded list envelope, split at the position of its items.
   *
   * @param between the separator between items
   * @param indent the indentation of an item's lines after the first; empty for single-line items
   */
  private record Frame(byte[] before, byte[] between, byte[] after, String indent) {
    static Frame of(ResponseFormat format, JsonObject envelope, String key) {
      byte[] whole =
          ResponseWriter.encode(format, envelope.put(key, JsonArray.of(ITEMS_PLACEHOLDER)));
      String text = new String(whole, StandardCharsets.UTF_8);
      boolean yaml = format.media() == ResponseFormat.Media.YAML;
      String placeholder = yaml ? ITEMS_PLACEHOLDER : '"' + ITEMS_PLACEHOLDER + '"';
      int at = text.lastIndexOf(placeholder);
      int line = text.lastIndexOf('\n', at) + 1;
      String indent = line == 0 ? "" : " ".repeat(at - line);
      String between = yaml ? "\n" + text.substring(line, at) : line == 0 ? "," : ",\n" + indent;
      return new Frame(
          text.substring(0, at).getBytes(StandardCharsets.UTF_8),
          between.getBytes(StandardCharsets.UTF_8),
          text.substring(at + placeholder.length()).getBytes(StandardCharsets.UTF_8),
          indent);
    }

    void write(OutputStream out, byte[] item) throws IOException {
      if (indent.isEmpty()) {
        out.write(item);
        return;
      }
      String text = new String(item, StandardCharsets.UTF_8);
      int end = text.endsWith("\n") ? text.length() - 1 : text.length();
      String indented = LINE.matcher(text.substring(0, end)).replaceAll("\n" + indent);
      out.write(indented.getBytes(StandardCharsets.UTF_8));
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
