package kontiki.chaos.history;

/** Converts API server client steps to and from history lines. */
final class ApiStepCodec {
  /** Prefixes each step name, because other workloads also have get and delete operations. */
  static final String PREFIX = "api-";

  private ApiStepCodec() {}

  static void print(HistoryLine line, ApiStep step) {
    line.with("do", PREFIX + name(step)).with("key", step.key());
    switch (step) {
      case ApiStep.Get _, ApiStep.List _, ApiStep.Ask _ -> {}
      case ApiStep.Create create -> line.with("value", create.value());
      case ApiStep.Update update ->
          line.with("version", update.version()).with("value", update.value());
      case ApiStep.Delete delete -> line.with("version", delete.version());
      case ApiStep.Settle settle -> line.with("wanted", settle.wanted());
    }
  }

  private static String name(ApiStep step) {
    return switch (step) {
      case ApiStep.Get _ -> "get";
      case ApiStep.Create _ -> "create";
      case ApiStep.Update _ -> "update";
      case ApiStep.Delete _ -> "delete";
      case ApiStep.List _ -> "list";
      case ApiStep.Settle _ -> "settle";
      case ApiStep.Ask _ -> "ask";
    };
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
          case String name -> throw new IllegalArgumentException("unknown step \"" + name + "\"");
        });
  }
}
