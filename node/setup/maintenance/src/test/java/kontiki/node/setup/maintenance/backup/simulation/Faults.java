package kontiki.node.setup.maintenance.backup.simulation;

import java.io.IOException;
import kontiki.node.setup.host.system.MemoryHost;

/** Decides what happens at each call of one command: nothing, an error, a kill, or an event. */
final class Faults {
  /** A call that can be killed, but does not fail. */
  static final String RELIABLE_CALL = "exec";

  /** What happens once during a command. */
  enum Kind {
    NONE,
    ERROR,
    KILL,
    EVENT
  }

  private Kind kind = Kind.NONE;
  private Runnable event = () -> {};
  private int countdown;
  private boolean hasFired;

  void arm(Kind newKind, int calls, Runnable newEvent) {
    kind = newKind;
    countdown = calls;
    event = newEvent;
    hasFired = false;
  }

  /** Returns what has happened since {@link #arm}. */
  Kind disarm() {
    Kind happened = hasFired ? kind : Kind.NONE;
    arm(Kind.NONE, 0, event);
    return happened;
  }

  void before(String call) throws IOException {
    if (kind == Kind.KILL && (hasFired || --countdown <= 0)) {
      hasFired = true;
      throw new MemoryHost.Killed();
    }
    if (kind == Kind.NONE
        || kind == Kind.KILL
        || hasFired
        || call.equals(RELIABLE_CALL)
        || --countdown > 0) {
      return;
    }
    hasFired = true;
    if (kind == Kind.ERROR) {
      throw new IOException("injected failure of " + call);
    }
    event.run();
  }
}
