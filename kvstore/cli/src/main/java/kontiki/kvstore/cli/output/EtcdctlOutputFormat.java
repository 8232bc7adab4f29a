package kontiki.kvstore.cli.output;

import java.util.Locale;
import kontiki.kvstore.cli.KvCommandException;

/** etcdctl's output formats, and the kinds of response that each supports. */
public enum EtcdctlOutputFormat {
  SIMPLE,
  FIELDS,
  JSON,
  TABLE,
  PROTOBUF;

  /** The kind of response a command prints. Table and protobuf output support only some kinds. */
  public enum ResponseKind {
    MESSAGE,
    MEMBERS,
    ROWS,
    /** A single line of text, or JSON. */
    LINE
  }

  public static EtcdctlOutputFormat parse(String name) {
    for (var format : values()) {
      if (format.name().toLowerCase(Locale.ROOT).equals(name)) {
        return format;
      }
    }
    throw KvCommandException.unsupported(
        "unsupported output format '" + name + "': choose simple, fields, json, table or protobuf");
  }

  /**
   * Returns the printer for this format. Call it before sending any request, so that an unsupported
   * format fails before anything has changed.
   */
  public ResponsePrinter printer(
      ResponseKind kind, boolean hex, boolean valuesOnly, KvOutputWriter out) {
    boolean supported =
        switch (this) {
          case SIMPLE, JSON -> true;
          case FIELDS -> kind != ResponseKind.LINE;
          case TABLE -> kind == ResponseKind.MEMBERS || kind == ResponseKind.ROWS;
          case PROTOBUF -> kind == ResponseKind.MESSAGE || kind == ResponseKind.MEMBERS;
        };
    if (!supported) {
      throw KvCommandException.unsupported(
          name().toLowerCase(Locale.ROOT) + " not supported as output format");
    }
    return switch (this) {
      case SIMPLE -> new SimplePrinter(out, hex, valuesOnly);
      case FIELDS -> new FieldsPrinter(out);
      case JSON -> new JsonPrinter(out);
      case TABLE -> new EtcdctlTablePrinter(out);
      case PROTOBUF -> new ProtobufPrinter(out);
    };
  }
}
