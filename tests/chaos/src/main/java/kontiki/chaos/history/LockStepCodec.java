package kontiki.chaos.history;

/** Converts lock steps to and from history lines. */
final class LockStepCodec {

  private LockStepCodec() {}

  static void print(HistoryLine line, LockStep step) {
    line.with("do", "lock").with("lock", step.lock());
    switch (step) {
      case LockStep.Grant grant -> line.with("step", "grant").with("ttl", grant.ttlSeconds());
      case LockStep.KeepAlive keep -> line.with("step", "keep-alive").with("lease", keep.lease());
      case LockStep.Ask ask -> line.with("step", "ask").with("lease", ask.lease());
      case LockStep.Write write ->
          line.with("step", "write")
              .with("lease", write.lease())
              .with("fence", write.fence())
              .with("value", write.value());
      case LockStep.Revoke revoke -> line.with("step", "revoke").with("lease", revoke.lease());
      case LockStep.Look _ -> line.with("step", "look");
    }
  }

  static ClientOperation.Lock operation(HistoryLine line) {
    String lock = line.text("lock");
    return new ClientOperation.Lock(
        switch (line.text("step")) {
          case "grant" -> new LockStep.Grant(lock, line.number("ttl"));
          case "keep-alive" -> new LockStep.KeepAlive(lock, line.number("lease"));
          case "ask" -> new LockStep.Ask(lock, line.number("lease"));
          case "write" ->
              new LockStep.Write(
                  lock, line.number("lease"), line.number("fence"), line.text("value"));
          case "revoke" -> new LockStep.Revoke(lock, line.number("lease"));
          case "look" -> new LockStep.Look(lock);
          case String name -> throw new IllegalArgumentException("unknown step \"" + name + "\"");
        });
  }
}
