package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Ordered HTTP headers. Names are case-insensitive and lowercased, as in HTTP/2. Each character of
 * a value is one byte on the wire, so that a proxy passes any value on unchanged. Immutable.
 */
public final class Headers {
  private static final Headers EMPTY = new Headers(List.of());

  private static final int STRING_BYTES = 48;

  /** Alternating names and values. */
  private final List<String> fields;

  private Headers(List<String> fields) {
    this.fields = fields;
  }

  public static Headers empty() {
    return EMPTY;
  }

  /**
   * @param namesAndValues alternating names and values
   */
  public static Headers of(String... namesAndValues) {
    if (namesAndValues.length % 2 != 0) {
      throw new IllegalArgumentException("a header name without a value");
    }
    Builder builder = new Builder();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      builder.add(namesAndValues[i], namesAndValues[i + 1]);
    }
    return builder.build();
  }

  /** Returns the header value that holds a text in UTF-8, the encoding that Kubernetes uses. */
  public static String encodeText(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  /** Returns the text of a header value in UTF-8. */
  public static String decodeText(String value) {
    return new String(value.getBytes(ISO_8859_1), UTF_8);
  }

  /** Returns a copy whose values are decoded as by {@link #decodeText}. */
  public Headers decoded() {
    Builder texts = new Builder();
    forEach((name, value) -> texts.add(name, decodeText(value)));
    return texts.build();
  }

  public static Builder builder() {
    return new Builder();
  }

  /** Returns the first value of a header. */
  public Optional<String> first(String name) {
    for (int i = 0; i < fields.size(); i += 2) {
      if (fields.get(i).equalsIgnoreCase(name)) {
        return Optional.of(fields.get(i + 1));
      }
    }
    return Optional.empty();
  }

  /** Returns all values of a header. */
  public List<String> all(String name) {
    List<String> values = new ArrayList<>();
    for (int i = 0; i < fields.size(); i += 2) {
      if (fields.get(i).equalsIgnoreCase(name)) {
        values.add(fields.get(i + 1));
      }
    }
    return values;
  }

  /** Estimates the memory of the names and values. */
  int memoryBytes() {
    int bytes = 0;
    for (String field : fields) {
      bytes += STRING_BYTES + field.length();
    }
    return bytes;
  }

  public boolean contains(String name) {
    return first(name).isPresent();
  }

  public void forEach(BiConsumer<String, String> consumer) {
    for (int i = 0; i < fields.size(); i += 2) {
      consumer.accept(fields.get(i), fields.get(i + 1));
    }
  }

  /** Returns a copy with one more header. */
  public Headers with(String name, String value) {
    Builder builder = new Builder();
    builder.fields.addAll(fields);
    return builder.add(name, value).build();
  }

  /** Returns a copy without any value of this header. */
  public Headers without(String name) {
    Builder others = new Builder();
    forEach((other, value) -> {
      if (!other.equalsIgnoreCase(name)) {
        others.add(other, value);
      }
    });
    return others.build();
  }

  Headers withAll(Headers more) {
    if (more.fields.isEmpty()) {
      return this;
    }
    List<String> all = new ArrayList<>(fields);
    all.addAll(more.fields);
    return new Headers(all);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    forEach((name, value) -> text.append(name).append(": ").append(value).append('\n'));
    return text.toString();
  }

  /** Builds a header list. Not thread-safe. */
  public static final class Builder {
    private final List<String> fields = new ArrayList<>();

    private Builder() {}

    public Builder add(String name, String value) {
      if (value.indexOf('\n') >= 0 || value.indexOf('\r') >= 0) {
        throw new IllegalArgumentException("a line break in the header " + name);
      }
      fields.add(name.toLowerCase(Locale.ROOT));
      fields.add(value);
      return this;
    }

    public Headers build() {
      return fields.isEmpty() ? EMPTY : new Headers(List.copyOf(fields));
    }
  }
}
