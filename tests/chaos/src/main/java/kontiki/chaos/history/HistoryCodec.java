package kontiki.chaos.history;

/** Converts events to and from JSON Lines. {@code parse(print(event))} equals the event. */
public final class HistoryCodec {

  private HistoryCodec() {}

  /** Returns the event as one line, without a line terminator. */
  public static String print(HistoryEvent event) {
    var line = HistoryLine.of(event.nanos(), type(event));
    switch (event) {
      case HistoryEvent.Started e ->
          line.with("seed", e.seed())
              .with("description", e.description())
              .with("epochMillis", e.epochMillis());
      case HistoryEvent.Invoked e ->
          operation(line.with("process", (long) e.process()), e.operation());
      case HistoryEvent.Returned e ->
          outcome(line.with("process", (long) e.process()), e.outcome());
      case HistoryEvent.Faulted e -> line.with("fault", e.fault());
      case HistoryEvent.WatchOpened e ->
          line.with("watch", (long) e.watch())
              .with("from", e.fromRevision())
              .with("endpoint", e.endpoint());
      case HistoryEvent.WatchSaw e -> change(line.with("watch", (long) e.watch()), e.change());
      case HistoryEvent.WatchProgressed e ->
          line.with("watch", (long) e.watch()).with("revision", e.revision());
      case HistoryEvent.WatchClosed e ->
          line.with("watch", (long) e.watch()).with("reason", e.reason());
      case HistoryEvent.Logged e -> change(line, e.change());
      case HistoryEvent.LogEnded e -> line.with("revision", e.revision());
      case HistoryEvent.PodRan e ->
          line.with("pod", e.pod()).with("uid", e.uid()).with("from", e.fromNanos());
    }
    return line.print();
  }

  private static String type(HistoryEvent event) {
    return switch (event) {
      case HistoryEvent.Started _ -> "started";
      case HistoryEvent.Invoked _ -> "invoke";
      case HistoryEvent.Returned returned ->
          switch (returned.outcome()) {
            case OperationOutcome.Acknowledged _ -> "ok";
            case OperationOutcome.Failed _ -> "fail";
            case OperationOutcome.Unknown _ -> "info";
          };
      case HistoryEvent.Faulted _ -> "fault";
      case HistoryEvent.WatchOpened _ -> "watch-open";
      case HistoryEvent.WatchSaw _ -> "watch-event";
      case HistoryEvent.WatchProgressed _ -> "watch-progress";
      case HistoryEvent.WatchClosed _ -> "watch-close";
      case HistoryEvent.Logged _ -> "log";
      case HistoryEvent.LogEnded _ -> "log-end";
      case HistoryEvent.PodRan _ -> "pod-ran";
    };
  }

  private static void operation(HistoryLine line, ClientOperation operation) {
    switch (operation) {
      case ClientOperation.Get get -> line.with("do", "get").with("key", get.key());
      case ClientOperation.Put put ->
          line.with("do", "put").with("key", put.key()).with("value", put.value());
      case ClientOperation.CompareAndSet cas ->
          line.with("do", "cas")
              .with("key", cas.key())
              .with("expected", cas.expected())
              .with("value", cas.value());
      case ClientOperation.Delete delete -> line.with("do", "delete").with("key", delete.key());
      case ClientOperation.Transaction transaction ->
          HistoryTransactionCodec.print(line, transaction);
      case ClientOperation.Lock lock -> LockStepCodec.print(line, lock.step());
      case ClientOperation.Api api -> ApiStepCodec.print(line, api.step());
    }
  }

  private static void outcome(HistoryLine line, OperationOutcome outcome) {
    switch (outcome) {
      case OperationOutcome.Read read ->
          observation(line.with("got", "read").with("revision", read.revision()), read.found());
      case OperationOutcome.Written written ->
          line.with("got", "written").with("revision", written.revision());
      case OperationOutcome.Refused refused ->
          observation(
              line.with("got", "refused").with("revision", refused.revision()), refused.found());
      case OperationOutcome.Deleted deleted ->
          observation(
              line.with("got", "deleted").with("revision", deleted.revision()), deleted.previous());
      case OperationOutcome.Transacted transacted ->
          HistoryTransactionCodec.print(line, transacted);
      case OperationOutcome.Leased leased ->
          line.with("got", "leased")
              .with("revision", leased.revision())
              .with("lease", leased.lease())
              .with("ttl", leased.ttlSeconds());
      case OperationOutcome.Failed failed -> line.with("error", failed.error());
      case OperationOutcome.Unknown unknown -> line.with("error", unknown.error());
    }
  }

  private static void observation(HistoryLine line, KeyObservation observation) {
    switch (observation) {
      case KeyObservation.Absent _ -> {}
      case KeyObservation.Present present ->
          line.with("value", present.value()).with("mod", present.modRevision());
    }
  }

  private static void change(HistoryLine line, Change change) {
    line.with("revision", change.revision())
        .with("kind", change.kind() == Change.Kind.PUT ? "put" : "delete")
        .with("key", change.key())
        .with("value", change.value());
  }

  /**
   * @throws IllegalArgumentException if the line is malformed, with the reason
   */
  public static HistoryEvent parse(String text) {
    var line = HistoryLine.parse(text);
    long nanos = line.number("nanos");
    return switch (line.text("type")) {
      case "started" ->
          new HistoryEvent.Started(
              nanos,
              line.number("seed"),
              line.text("description"),
              line.has("epochMillis") ? line.number("epochMillis") : 0);
      case "invoke" -> new HistoryEvent.Invoked(nanos, id(line, "process"), operation(line));
      case "ok" -> new HistoryEvent.Returned(nanos, id(line, "process"), acknowledged(line));
      case "fail" ->
          new HistoryEvent.Returned(
              nanos, id(line, "process"), new OperationOutcome.Failed(line.text("error")));
      case "info" ->
          new HistoryEvent.Returned(
              nanos, id(line, "process"), new OperationOutcome.Unknown(line.text("error")));
      case "fault" -> new HistoryEvent.Faulted(nanos, line.text("fault"));
      case "watch-open" ->
          new HistoryEvent.WatchOpened(
              nanos, id(line, "watch"), line.number("from"), line.text("endpoint"));
      case "watch-event" -> new HistoryEvent.WatchSaw(nanos, id(line, "watch"), change(line));
      case "watch-progress" ->
          new HistoryEvent.WatchProgressed(nanos, id(line, "watch"), line.number("revision"));
      case "watch-close" ->
          new HistoryEvent.WatchClosed(nanos, id(line, "watch"), line.text("reason"));
      case "log" -> new HistoryEvent.Logged(nanos, change(line));
      case "log-end" -> new HistoryEvent.LogEnded(nanos, line.number("revision"));
      case "pod-ran" ->
          new HistoryEvent.PodRan(nanos, line.text("pod"), line.text("uid"), line.number("from"));
      case String type -> throw new IllegalArgumentException("unknown type \"" + type + "\"");
    };
  }

  private static int id(HistoryLine line, String name) {
    return Math.toIntExact(line.number(name));
  }

  private static ClientOperation operation(HistoryLine line) {
    return switch (line.text("do")) {
      case "get" -> new ClientOperation.Get(line.text("key"));
      case "put" -> new ClientOperation.Put(line.text("key"), line.text("value"));
      case "cas" ->
          new ClientOperation.CompareAndSet(
              line.text("key"), line.text("expected"), line.text("value"));
      case "delete" -> new ClientOperation.Delete(line.text("key"));
      case "transaction" -> HistoryTransactionCodec.operation(line);
      case "lock" -> LockStepCodec.operation(line);
      case String name when name.startsWith(ApiStepCodec.PREFIX) -> ApiStepCodec.operation(line);
      case String name -> throw new IllegalArgumentException("unknown operation \"" + name + "\"");
    };
  }

  private static OperationOutcome acknowledged(HistoryLine line) {
    long revision = line.number("revision");
    return switch (line.text("got")) {
      case "read" -> new OperationOutcome.Read(revision, observation(line));
      case "written" -> new OperationOutcome.Written(revision);
      case "refused" -> new OperationOutcome.Refused(revision, observation(line));
      case "deleted" -> new OperationOutcome.Deleted(revision, observation(line));
      case "transacted" -> HistoryTransactionCodec.outcome(line);
      case "leased" ->
          new OperationOutcome.Leased(revision, line.number("lease"), line.number("ttl"));
      case String name -> throw new IllegalArgumentException("unknown result \"" + name + "\"");
    };
  }

  private static KeyObservation observation(HistoryLine line) {
    return line.has("value")
        ? new KeyObservation.Present(line.text("value"), line.number("mod"))
        : KeyObservation.ABSENT;
  }

  private static Change change(HistoryLine line) {
    return new Change(
        line.number("revision"),
        switch (line.text("kind")) {
          case "put" -> Change.Kind.PUT;
          case "delete" -> Change.Kind.DELETE;
          case String kind -> throw new IllegalArgumentException("unknown kind \"" + kind + "\"");
        },
        line.text("key"),
        line.text("value"));
  }
}
