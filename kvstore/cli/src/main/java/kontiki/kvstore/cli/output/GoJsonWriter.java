package kontiki.kvstore.cli.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Base64;
import java.util.List;
import kontiki.kvstore.api.pb.ResponseHeader;

/**
 * Writes JSON the way Go's {@code encoding/json} writes etcd's generated structs: fields in
 * declaration order, zero values omitted, bytes in base64, enums as numbers, and a oneof as a
 * nested object. Use one instance per document.
 */
public final class GoJsonWriter {
  private final StringBuilder text = new StringBuilder();
  private boolean first = true;

  public GoJsonWriter open(char bracket) {
    appendSeparator();
    text.append(bracket);
    first = true;
    return this;
  }

  public GoJsonWriter close(char bracket) {
    text.append(bracket);
    first = false;
    return this;
  }

  public GoJsonWriter name(String name) {
    appendSeparator();
    quote(name);
    text.append(':');
    first = true;
    return this;
  }

  private void appendSeparator() {
    if (!first) {
      text.append(',');
    }
    first = false;
  }

  public GoJsonWriter string(String value) {
    appendSeparator();
    quote(value);
    return this;
  }

  GoJsonWriter bytes(ByteString value) {
    return string(Base64.getEncoder().encodeToString(value.toByteArray()));
  }

  /** Writes a number, true, false or null. */
  public GoJsonWriter literal(Object value) {
    appendSeparator();
    text.append(value);
    return this;
  }

  public GoJsonWriter field(String name, long value) {
    return name(name).literal(value);
  }

  /** Writes a finite number, rounded to the given decimal places and without trailing zeros. */
  public GoJsonWriter field(String name, double value, int places) {
    var number = BigDecimal.valueOf(value).setScale(places, RoundingMode.HALF_UP);
    return name(name).literal(number.stripTrailingZeros().toPlainString());
  }

  GoJsonWriter message(Message message) {
    open('{');
    fields(message);
    return close('}');
  }

  /** Writes the header's fields into the open object, because clientv3 embeds the header. */
  GoJsonWriter header(ResponseHeader header) {
    fields(header);
    return this;
  }

  private void fields(Message message) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.isRepeated()) {
        if (message.getRepeatedFieldCount(field) > 0) {
          name(field.getName()).open('[');
          ((List<?>) message.getField(field)).forEach(value -> value(field, value));
          close(']');
        }
      } else if (message.hasField(field)) {
        if (field.getRealContainingOneof() != null) {
          name(toCamelCase(field.getRealContainingOneof().getName())).open('{');
          name(toCamelCase(field.getName()));
          value(field, message.getField(field));
          close('}');
        } else {
          name(field.getName());
          value(field, message.getField(field));
        }
      }
    }
  }

  private void value(FieldDescriptor field, Object value) {
    switch (field.getJavaType()) {
      case MESSAGE -> message((Message) value);
      case BYTE_STRING -> bytes((ByteString) value);
      case STRING -> string((String) value);
      case ENUM -> literal(((EnumValueDescriptor) value).getNumber());
      case LONG ->
          literal(
              field.getType() == FieldDescriptor.Type.UINT64
                  ? Long.toUnsignedString((Long) value)
                  : value);
      case INT ->
          literal(
              field.getType() == FieldDescriptor.Type.UINT32
                  ? Integer.toUnsignedString((Integer) value)
                  : value);
      case BOOLEAN, FLOAT, DOUBLE -> literal(value);
    }
  }

  /** Converts response_delete_range to ResponseDeleteRange, as Go's code generator does. */
  private static String toCamelCase(String name) {
    var camel = new StringBuilder();
    for (String word : name.split("_", -1)) {
      camel.append(Character.toUpperCase(word.charAt(0))).append(word, 1, word.length());
    }
    return camel.toString();
  }

  /** Like Go, also escapes HTML special characters and the two JavaScript line separators. */
  private void quote(String value) {
    text.append('"');
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '"' -> text.append("\\\"");
        case '\\' -> text.append("\\\\");
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        default -> {
          if (c < ' ' || c == '<' || c == '>' || c == '&' || c == 0x2028 || c == 0x2029) {
            text.append(String.format("\\u%04x", (int) c));
          } else {
            text.append(c);
          }
        }
      }
    }
    text.append('"');
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
