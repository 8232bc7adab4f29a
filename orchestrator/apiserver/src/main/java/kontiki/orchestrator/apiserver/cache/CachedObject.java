package kontiki.orchestrator.apiserver.cache;

import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.Interner;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.JsonSyntax;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.UndecodableValueException;
import org.jspecify.annotations.Nullable;

/**
 * A stored object in the form that the API server returns: its JSON with the resource version,
 * built once, plus the labels and fields for selectors, parsed on first use. Thread-safe; the byte
 * array is shared and never modified.
 *
 * <p>Stored bytes are canonical: they begin with apiVersion, kind and metadata, in that order, and
 * contain no resource version. The resource version can therefore be spliced in without parsing,
 * and a typed list can omit its items' apiVersion and kind by starting at {@link #bodyOffset}.
 */
public final class CachedObject {
  private static final byte[] METADATA = ascii("\"metadata\":{");
  private static final byte[] VERSION = ascii("\"resourceVersion\":\"");
  private static final byte[] API_VERSION = ascii("\"apiVersion\":\"");

  /** Interned because pods of one owner share their labels, and pods on one node share its name. */
  private static final Interner<JsonObject> LABELS = new Interner<>();

  private static final Interner<String> STRINGS = new Interner<>();

  /**
   * An interned value outlives its object. Larger labels and fields are not interned, and are
   * released under memory pressure.
   */
  private static final int MAX_INTERNED_BYTES = 2 << 10;

  private static final int LABEL_OVERHEAD_BYTES = 48;

  private final String key;
  private final long revision;
  private final long createRevision;
  private final int size;
  private final int memoryBytes;
  private final int heapBytes;
  private final int bodyOffset;
  private final String apiVersion;
  private final SelectorFieldExtractor index;
  private volatile boolean isCached;
  private volatile Supplier<byte[]> jsonSource;
  private volatile @Nullable Supplier<@Nullable SelectorAttributes> selectorAttributes;
  private volatile @Nullable SoftReference<byte[]> protobuf;

  /** The labels and fields that selectors match. */
  private record SelectorAttributes(JsonObject labels, Map<String, String> fields) {}

  private CachedObject(
      String key,
      long revision,
      long createRevision,
      byte[] json,
      int bodyOffset,
      SelectorFieldExtractor index) {
    this.key = key;
    this.revision = revision;
    this.createRevision = createRevision;
    this.size = json.length;
    ObjectSize estimate = ObjectSize.of(key, json);
    this.memoryBytes = Math.toIntExact(estimate.memoryBytes());
    this.heapBytes = Math.toIntExact(estimate.heapBytes());
    this.jsonSource = () -> json;
    this.bodyOffset = bodyOffset;
    this.index = index;
    int version = find(json, API_VERSION, 0, bodyOffset) + API_VERSION.length;
    this.apiVersion =
        version < API_VERSION.length
            ? ""
            : STRINGS.intern(
                new String(
                    json, version, closingQuote(json, version) - version, StandardCharsets.UTF_8));
  }

  /** Creates an object from its stored form, or throws {@link UndecodableValueException}. */
  public static CachedObject of(Storage.Entry entry, SelectorFieldExtractor index) {
    if (entry.readError() != null) {
      throw entry.readError();
    }
    try {
      byte[] stored = index.toServedForm(entry.value());
      int metadata = find(stored, METADATA, 0, stored.length);
      if (metadata < 0) {
        throw UndecodableValueException.notAnObject(entry);
      }
      int at = metadata + METADATA.length;
      byte[] version = ascii("\"resourceVersion\":\"" + entry.revision() + "\",");
      byte[] json = splice(stored, at, at, version);
      // Responses copy these bytes, and the server's own controllers parse them later.
      JsonSyntax.checkObject(json, JsonLimits.TRUSTED);
      return new CachedObject(
          entry.key(), entry.revision(), entry.createRevision(), json, metadata, index);
    } catch (TreeSyntaxException e) {
      throw UndecodableValueException.notAnObject(entry);
    }
  }

  /** Returns the stored form: the same bytes without the resource version. */
  public Storage.Entry stored() {
    byte[] json = json();
    int from = bodyOffset + METADATA.length;
    int to = closingQuote(json, from + VERSION.length) + 2; // skip the closing quote and the comma
    return new Storage.Entry(key, splice(json, from, to, new byte[0]), revision, createRevision);
  }

  /** Returns the object's last state with the revision of its deletion. */
  public CachedObject deletedAt(long deletionRevision) {
    byte[] json = json();
    int from = bodyOffset + METADATA.length + VERSION.length;
    byte[] updated =
        splice(json, from, closingQuote(json, from), ascii(Long.toString(deletionRevision)));
    CachedObject deleted =
        new CachedObject(key, deletionRevision, createRevision, updated, bodyOffset, index);
    deleted.selectorAttributes = selectorAttributes;
    return deleted;
  }

  public String key() {
    return key;
  }

  /** Returns the API version in which the object is stored. */
  public String apiVersion() {
    return apiVersion;
  }

  /**
   * Returns the namespace, or an empty string if there is none. A key consists of the root, group,
   * resource, optional namespace and name.
   */
  public String namespace() {
    int group = key.indexOf('/', WatchCacheUpdater.ROOT.length());
    int resource = key.indexOf('/', group + 1);
    int name = key.lastIndexOf('/');
    return resource == name ? "" : key.substring(resource + 1, name);
  }

  public String name() {
    return key.substring(key.lastIndexOf('/') + 1);
  }

  public long revision() {
    return revision;
  }

  /** Returns the revision that created the object. It differs between objects of one name. */
  public long createRevision() {
    return createRevision;
  }

  /** Returns the whole object as JSON. The array must not be modified. */
  public byte[] json() {
    return jsonSource.get();
  }

  /** Returns the length of the JSON. */
  public int size() {
    return size;
  }

  public ObjectSize estimatedSize() {
    return new ObjectSize(memoryBytes, size, heapBytes);
  }

  /** Returns whether this instance is the current version in a cache, which counts its memory. */
  public boolean isCached() {
    return isCached;
  }

  void setCached(boolean cached) {
    isCached = cached;
  }

  /** Releases the JSON and the protobuf encoding. The source must return the same JSON. */
  void readJsonFrom(Supplier<byte[]> source) {
    jsonSource = source;
    protobuf = null;
  }

  /** Returns the offset of the metadata key in {@link #json}, right after apiVersion and kind. */
  public int bodyOffset() {
    return bodyOffset;
  }

  public JsonObject labels() {
    return selectorAttributes().labels();
  }

  /** Returns the selectable fields and their values. */
  public Map<String, String> fields() {
    return selectorAttributes().fields();
  }

  private SelectorAttributes selectorAttributes() {
    Supplier<@Nullable SelectorAttributes> source = selectorAttributes;
    SelectorAttributes cached = source == null ? null : source.get();
    return cached == null ? parseSelectorAttributes() : cached;
  }

  private SelectorAttributes parseSelectorAttributes() {
    JsonObject tree = Json.parseObjectOutsideArrays(json());
    JsonObject labels = tree.ensureObject("metadata").ensureObject("labels").deepCopy();
    Map<String, String> fields = new HashMap<>(index.fieldsOf(tree));
    long bytes = fields.values().stream().mapToLong(String::length).sum();
    for (String name : labels.keys()) {
      bytes += LABEL_OVERHEAD_BYTES + name.length() + labels.string(name, "").length();
    }
    if (bytes > MAX_INTERNED_BYTES) {
      var large = new SelectorAttributes(labels, Map.copyOf(fields));
      selectorAttributes = new SoftReference<>(large)::get;
      return large;
    }
    fields.replaceAll((name, value) -> STRINGS.intern(value));
    var shared = new SelectorAttributes(LABELS.intern(labels), Map.copyOf(fields));
    selectorAttributes = () -> shared;
    return shared;
  }

  /**
   * Returns the protobuf encoding, which must not be modified. It is built on first use, shared,
   * and released under memory pressure. Only built-in kinds have one.
   */
  public byte[] protobuf() {
    SoftReference<byte[]> cached = protobuf;
    byte[] message = cached == null ? null : cached.get();
    if (message == null) {
      JsonObject tree = tree();
      StructType type = BuiltinSchemas.forKind(apiVersion, tree.string("kind", ""));
      if (type == null) {
        throw new IllegalStateException(key + " has no protobuf form");
      }
      message = KubernetesProtobuf.encodeMessage(tree, type);
      protobuf = new SoftReference<>(message);
    }
    return message;
  }

  /** Returns a newly parsed tree that the caller may modify. */
  public JsonObject tree() {
    return Json.parseObject(json(), JsonLimits.TRUSTED);
  }

  /** Returns a copy with the bytes from {@code from} to {@code to} replaced. */
  private static byte[] splice(byte[] old, int from, int to, byte[] insert) {
    byte[] result = new byte[old.length - (to - from) + insert.length];
    System.arraycopy(old, 0, result, 0, from);
    System.arraycopy(insert, 0, result, from, insert.length);
    System.arraycopy(old, to, result, from + insert.length, old.length - to);
    return result;
  }

  /** Returns the index of the text within the range, or -1 if it is not found. */
  private static int find(byte[] json, byte[] text, int from, int to) {
    for (int i = from; i <= to - text.length; i++) {
      if (Arrays.equals(json, i, i + text.length, text, 0, text.length)) {
        return i;
      }
    }
    return -1;
  }

  /** Returns the end of a JSON string that contains no escapes. */
  private static int closingQuote(byte[] json, int from) {
    int end = from;
    while (json[end] != '"') {
      end++;
    }
    return end;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
