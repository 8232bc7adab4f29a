package kontiki.orchestrator.api.wire;

import java.util.Arrays;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes {@code application/vnd.kubernetes.protobuf}: the four magic bytes {@code
 * k8s\0}, followed by a runtime.Unknown envelope with the kind and the message. Only built-in kinds
 * support this encoding, not custom resources. Stateless and thread-safe.
 */
public final class KubernetesProtobuf {
  public static final String MEDIA_TYPE = "application/vnd.kubernetes.protobuf";

  private static final byte[] MAGIC = {'k', '8', 's', 0};

  /** The envelope's last two fields: an empty contentEncoding (3) and an empty contentType (4). */
  private static final byte[] ENVELOPE_END = {3 << 3 | 2, 0, 4 << 3 | 2, 0};

  private KubernetesProtobuf() {}

  /** The type in an envelope and the byte range of its message. */
  public record Envelope(String apiVersion, String kind, int bodyFrom, int bodyTo) {}

  /** Returns whether the bytes start with the protobuf magic prefix. */
  public static boolean matches(byte[] bytes) {
    return bytes.length >= MAGIC.length
        && Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  /** Decodes only the envelope. Throws {@link TreeSyntaxException} on malformed input. */
  public static Envelope envelope(byte[] bytes) {
    if (!matches(bytes)) {
      throw new TreeSyntaxException("invalid protobuf: missing the k8s\\0 prefix");
    }
    ProtoReader in = new ProtoReader(bytes, MAGIC.length);
    String[] type = {"", ""};
    int from = 0;
    int to = 0;
    while (in.position() < bytes.length) {
      int tag = in.tag();
      switch (tag >>> 3) {
        case 1 -> typeMeta(in, in.end(bytes.length), type);
        case 2 -> {
          in.expect(tag, ProtoReader.LENGTH);
          to = in.end(bytes.length);
          from = in.position();
          in.seek(to);
        }
        default -> in.skip(tag & 7, bytes.length);
      }
    }
    return new Envelope(type[0], type[1], from, to);
  }

  private static void typeMeta(ProtoReader in, int end, String[] type) {
    while (in.position() < end) {
      int tag = in.tag();
      int number = tag >>> 3;
      if (number == 1 || number == 2) {
        in.expect(tag, ProtoReader.LENGTH);
        type[number - 1] = in.string(end);
      } else {
        in.skip(tag & 7, end);
      }
    }
  }

  /**
   * Decodes an object of a built-in kind into a canonical tree. Throws {@link TreeSyntaxException}
   * on malformed input or if the kind has no schema.
   */
  public static JsonObject decode(byte[] bytes) {
    return decode(bytes, false, Long.MAX_VALUE);
  }

  /** Like {@link #decode(byte[])}, but throws if there are more field values and list items. */
  public static JsonObject decode(byte[] bytes, long maxValues) {
    return decode(bytes, false, maxValues);
  }

  private static JsonObject decode(byte[] bytes, boolean isStrict, long maxValues) {
    Envelope envelope = envelope(bytes);
    StructType type = BuiltinSchemas.forKind(envelope.apiVersion(), envelope.kind());
    if (type == null) {
      throw new TreeSyntaxException(
          "no kind \"%s\" is registered for version \"%s\""
              .formatted(envelope.kind(), envelope.apiVersion()));
    }
    return decode(bytes, envelope, type, isStrict, maxValues);
  }

  /** Decodes the message in an envelope as an object of the given type. */
  public static JsonObject decode(byte[] bytes, Envelope envelope, StructType type) {
    return decode(bytes, envelope, type, false, Long.MAX_VALUE);
  }

  private static JsonObject decode(
      byte[] bytes, Envelope envelope, StructType type, boolean isStrict, long maxValues) {
    JsonObject object = new JsonObject(type.size() + 2);
    if (!envelope.kind().isEmpty()) {
      object.append("kind", envelope.kind());
    }
    if (!envelope.apiVersion().isEmpty()) {
      object.append("apiVersion", envelope.apiVersion());
    }
    ProtoReader in = new ProtoReader(bytes, envelope.bodyFrom());
    new ProtobufMessageDecoder(in, isStrict, maxValues).struct(type, envelope.bodyTo(), object);
    return object;
  }

  /** Like {@link #decode(byte[])}, but throws instead of dropping the value of an unknown field. */
  public static JsonObject decodeStrictly(byte[] bytes) {
    return decode(bytes, true, Long.MAX_VALUE);
  }

  /** Returns whether a kind supports protobuf encoding. */
  public static boolean supports(String apiVersion, String kind) {
    return BuiltinSchemas.forKind(apiVersion, kind) != null;
  }

  /** Encodes a built-in object, or throws IllegalArgumentException if its kind has no schema. */
  public static byte[] encode(JsonObject object) {
    String apiVersion = object.string("apiVersion", "");
    String kind = object.string("kind", "");
    StructType type = BuiltinSchemas.forKind(apiVersion, kind);
    if (type == null) {
      throw new IllegalArgumentException("no protobuf schema for " + apiVersion + " " + kind);
    }
    return encode(object, type, apiVersion, kind);
  }

  public static byte[] encode(JsonObject object, StructType type, String apiVersion, String kind) {
    ProtoWriter out = new ProtoWriter(2048);
    out.raw(ENVELOPE_END);
    int mark = out.mark();
    new ProtobufMessageEncoder(out).struct(type, object);
    out.finish(mark, 2);
    begin(out, apiVersion, kind);
    return out.toByteArray();
  }

  /** Wraps an already encoded message in an envelope. */
  public static byte[] encode(byte[] message, String apiVersion, String kind) {
    ProtoWriter out = new ProtoWriter(message.length + 128);
    out.raw(ENVELOPE_END);
    out.bytes(message);
    out.tag(2, ProtoReader.LENGTH);
    begin(out, apiVersion, kind);
    return out.toByteArray();
  }

  private static void begin(ProtoWriter out, String apiVersion, String kind) {
    int mark = out.mark();
    out.string(kind);
    out.tag(2, ProtoReader.LENGTH);
    out.string(apiVersion);
    out.tag(1, ProtoReader.LENGTH);
    out.finish(mark, 1);
    out.raw(MAGIC);
  }

  /**
   * Returns the bytes that precede the first item of a streamed list. The caller then writes {@link
   * #itemHead} and the message for each item, and {@link #listEnd} after the last.
   *
   * @param list the list's type and metadata, without items
   * @param itemBytes the sum of {@link #itemBytes} over all items
   */
  public static byte[] listHead(JsonObject list, long itemBytes) {
    String apiVersion = list.string("apiVersion", "");
    String kind = list.string("kind", "");
    StructType type = BuiltinSchemas.forKind(apiVersion, kind);
    if (type == null) {
      throw new IllegalArgumentException("no protobuf schema for " + apiVersion + " " + kind);
    }
    ProtoWriter out = new ProtoWriter(512);
    new ProtobufMessageEncoder(out).struct(type, list);
    out.varint(out.mark() + itemBytes);
    out.tag(2, ProtoReader.LENGTH);
    begin(out, apiVersion, kind);
    return out.toByteArray();
  }

  /** Returns the tag and length that precede an item's message. Items are field 2 of every list. */
  public static byte[] itemHead(int messageLength) {
    ProtoWriter out = new ProtoWriter(8);
    out.varint(messageLength);
    out.tag(2, ProtoReader.LENGTH);
    return out.toByteArray();
  }

  /** Returns the encoded size of a list item in bytes. */
  public static long itemBytes(int messageLength) {
    return itemHead(messageLength).length + (long) messageLength;
  }

  public static byte[] listEnd() {
    return ENVELOPE_END.clone();
  }

  /** Encodes an object without an envelope, as it appears inside a list. */
  public static byte[] encodeMessage(JsonObject object, StructType type) {
    ProtoWriter out = new ProtoWriter(2048);
    new ProtobufMessageEncoder(out).struct(type, object);
    return out.toByteArray();
  }

  /** Returns the message bytes inside an envelope. */
  public static byte[] message(byte[] bytes) {
    Envelope envelope = envelope(bytes);
    return Arrays.copyOfRange(bytes, envelope.bodyFrom(), envelope.bodyTo());
  }

  /**
   * Encodes a meta.v1 WatchEvent, without the length prefix that frames it in a stream.
   *
   * @param type ADDED, MODIFIED, DELETED, BOOKMARK or ERROR
   * @param object the encoded object, including its envelope
   */
  public static byte[] watchEvent(String type, byte @Nullable [] object) {
    ProtoWriter out = new ProtoWriter((object == null ? 0 : object.length) + 64);
    int mark = out.mark();
    if (object != null) {
      out.bytes(object);
      out.tag(1, ProtoReader.LENGTH);
    }
    out.finish(mark, 2);
    out.string(type);
    out.tag(1, ProtoReader.LENGTH);
    return out.toByteArray();
  }
}
