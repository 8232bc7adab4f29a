package kontiki.node.setup.maintenance.backup.simulation;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import kontiki.node.setup.host.system.MemoryHost;

/** Decides what happens at each call of one command: nothing, an error, a kill, or an event. */
final class Faults {
  /** A call that can be killed, but does not fail. */
  static final String RELIABLE_CALL = "exec";

  /** What can happen at a call. */
  enum Kind {
    ERROR,
    /** Calls of this kind fail on this host until the command has exited. */
    LASTING_ERROR,
    KILL,
    EVENT
  }

  private final SortedMap<Integer, Kind> planned = new TreeMap<>();
  private final Set<String> broken = new HashSet<>();
  private Runnable event = () -> {};
  private Consumer<String> log = _ -> {};
  private int calls;
  private boolean hasFired;
  private boolean isKilled;
  private boolean isInEvent;

  /**
   * @param plan what happens, by the number of the call
   */
  void arm(Map<Integer, Kind> plan, Runnable newEvent, Consumer<String> newLog) {
    planned.putAll(plan);
    event = newEvent;
    log = newLog;
    calls = 0;
  }

  /** Returns whether anything has happened since {@link #arm}. */
  boolean disarm() {
    boolean wasDisturbed = hasFired;
    planned.clear();
    broken.clear();
    hasFired = false;
    isKilled = false;
    return wasDisturbed;
  }

  /** Returns whether the current call belongs to an event, and not to the disturbed command. */
  boolean isInEvent() {
    return isInEvent;
  }

  void before(String host, String call) throws IOException {
    if (isInEvent) {
      return;
    }
    String subject = call + " on " + host;
    if (!isKilled && !planned.isEmpty() && ++calls >= planned.firstKey()) {
      if (planned.firstEntry().getValue() == Kind.KILL || !call.equals(RELIABLE_CALL)) {
        fire(planned.pollFirstEntry().getValue(), subject);
      }
    }
    if (isKilled) {
      throw new MemoryHost.Killed();
    }
    if (broken.contains(subject)) {
      throw new IOException("lasting failure of " + subject);
    }
  }

  private void fire(Kind kind, String subject) throws IOException {
    hasFired = true;
    log.accept(kind + " at " + subject);
    switch (kind) {
      case ERROR -> throw new IOException("injected failure of " + subject);
      case LASTING_ERROR -> broken.add(subject);
      case KILL -> isKilled = true;
      case EVENT -> {
        isInEvent = true;
        event.run();
        isInEvent = false;
      }
    }
  }
}
