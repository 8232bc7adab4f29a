package kontiki.kvstore.cli;

import java.util.Locale;

/** etcdctl's output formats, and the kinds of response that each supports. */
enum Format {
  SIMPLE,
  FIELDS,
  JSON,
  TABLE,
  PROTOBUF;

  /** The kind of response a command prints. Table and protobuf output support only some kinds. */
  enum Answer {
    MESSAGE,
    MEMBERS,
    ROWS,
    /** A single line of text, or JSON. */
    LINE
  }

  static Format named(String name) {
    for (var format : values()) {
      if (format.name().toLowerCase(Locale.ROOT).equals(name)) {
        return format;
      }
    }
    throw new KvFailure(
        KvFailure.Exit.BAD_FEATURE,
        "unsupported output format '" + name + "': choose simple, fields, json, table or protobuf");
  }

  /**
   * Returns the printer for this format. Call it before sending any request, so that an unsupported
   * format fails before anything has changed.
   */
  Printer printer(Answer answer, boolean hex, boolean valuesOnly, Output out) {
    boolean supported =
        switch (this) {
          case SIMPLE, JSON -> true;
          case FIELDS -> answer != Answer.LINE;
          case TABLE -> answer == Answer.MEMBERS || answer == Answer.ROWS;
          case PROTOBUF -> answer == Answer.MESSAGE || answer == Answer.MEMBERS;
        };
    if (!supported) {
      throw new KvFailure(
          KvFailure.Exit.BAD_FEATURE,
          name().toLowerCase(Locale.ROOT) + " not supported as output format");
    }
    return switch (this) {
      case SIMPLE -> new SimplePrinter(out, hex, valuesOnly);
      case FIELDS -> new FieldsPrinter(out);
      case JSON -> new JsonPrinter(out);
      case TABLE -> new TablePrinter(out);
      case PROTOBUF -> new ProtobufPrinter(out);
    };
  }
}
