package kontiki.chaos.history;

/** Converts API server client steps to and from history lines. */
final class ApiStepCodec {
  /** Prefixes each step name, because other workloads also have get and delete operations. */
  static final String PREFIX = "api-";

  private ApiStepCodec() {}

  static void print(HistoryLine line, ApiStep step) {
    switch (step) {
      case ApiStep.Get _ -> start(line, "get", step);
      case ApiStep.Create create -> start(line, "create", step).with("value", create.value());
      case ApiStep.Update update ->
          start(line, "update", step)
              .with("version", update.version())
              .with("value", update.value());
      case ApiStep.Delete delete -> start(line, "delete", step).with("version", delete.version());
      case ApiStep.List _ -> start(line, "list", step);
      case ApiStep.Settle settle -> start(line, "settle", step).with("wanted", settle.wanted());
      case ApiStep.Ask _ -> start(line, "ask", step);
      case ApiStep.Recover _ -> start(line, "recover", step);
    }
  }

  private static HistoryLine start(HistoryLine line, String name, ApiStep step) {
    return line.with("do", PREFIX + name).with("key", step.key());
  }

  static ClientOperation.Api operation(HistoryLine line) {
    String key = line.text("key");
    return new ClientOperation.Api(
        switch (line.text("do").substring(PREFIX.length())) {
          case "get" -> new ApiStep.Get(key);
          case "create" -> new ApiStep.Create(key, line.text("value"));
          case "update" -> new ApiStep.Update(key, line.number("version"), line.text("value"));
          case "delete" -> new ApiStep.Delete(key, line.number("version"));
          case "list" -> new ApiStep.List(key);
          case "settle" -> new ApiStep.Settle(key, line.number("wanted"));
          case "ask" -> new ApiStep.Ask(key);
          case "recover" -> new ApiStep.Recover(key);
          case String name -> throw new IllegalArgumentException("unknown step \"" + name + "\"");
        });
  }
}
