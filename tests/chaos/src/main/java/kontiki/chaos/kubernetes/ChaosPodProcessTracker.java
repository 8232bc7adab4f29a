package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.HistoryFile;

/**
 * Tracks the container processes of pods on this host through /proc, independently of the API.
 * Polls several times a second and records each process when it exits. The cgroup identifies the
 * pod's UID, and the hostname its name.
 */
final class ChaosPodProcessTracker {
  private static final int POLL_MILLIS = 100;
  private static final Path PROC = Path.of("/proc");
  private static final Pattern POD = Pattern.compile("/pod([0-9a-f-]{36})");
  private static final Pattern HOST_NAME = Pattern.compile("(?:^|\0)HOSTNAME=([^\0]+)");

  /** The index of the start time in /proc/PID/stat, counted from after the process name. */
  private static final int START_FIELD = 19;

  /** Identifies a process even if its PID is reused. */
  record ProcessId(long pid, String start) {
    boolean isAlive() {
      return startTime(pid).equals(Optional.of(start));
    }
  }

  private static final class Lifetime {
    final String pod;
    final String uid;
    final long fromNanos;
    long untilNanos;

    Lifetime(String pod, String uid, long nanos) {
      this.pod = pod;
      this.uid = uid;
      this.fromNanos = nanos;
      this.untilNanos = nanos;
    }
  }

  private final HistoryFile history;
  private final Map<ProcessId, Lifetime> running = new HashMap<>();

  ChaosPodProcessTracker(HistoryFile history) {
    this.history = history;
  }

  /** Scans all processes on the host once. */
  synchronized int scan() {
    try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
      for (Path process : processes) {
        inspect(Long.parseLong(process.getFileName().toString()));
      }
    } catch (IOException e) {
      throw new IllegalStateException("cannot read " + PROC, e);
    }
    running
        .entrySet()
        .removeIf(entry -> {
          boolean hasExited = !entry.getKey().isAlive();
          if (hasExited) {
            record(entry.getValue());
          }
          return hasExited;
        });
    return POLL_MILLIS;
  }

  private void inspect(long pid) {
    long before = history.nanos();
    var start = startTime(pid);
    if (start.isEmpty()) {
      return;
    }
    var identity = new ProcessId(pid, start.get());
    var known = running.get(identity);
    if (known != null) {
      known.untilNanos = before;
      return;
    }
    var pod = POD.matcher(read(pid, "cgroup"));
    if (!pod.find()) {
      return;
    }
    var name = HOST_NAME.matcher(read(pid, "environ"));
    if (name.find() && identity.isAlive()) {
      // The process was alive before now, so starting its lifetime here never overstates it.
      running.put(identity, new Lifetime(name.group(1), pod.group(1), history.nanos()));
    }
  }

  private void record(Lifetime lifetime) {
    if (lifetime.untilNanos > lifetime.fromNanos) {
      history.append(
          new HistoryEvent.PodRan(
              lifetime.untilNanos, lifetime.pod, lifetime.uid, lifetime.fromNanos));
    }
  }

  /** Returns any running process of a pod. */
  synchronized Optional<ProcessId> findProcess(String pod) {
    return running.entrySet().stream()
        .filter(entry -> entry.getValue().pod.equals(pod) && entry.getKey().isAlive())
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Records the processes that are still running. */
  synchronized void finish() {
    running.values().forEach(this::record);
    running.clear();
  }

  /** Returns the start time of a process in kernel ticks, or empty if it has exited. */
  private static Optional<String> startTime(long pid) {
    String stat = read(pid, "stat");
    int name = stat.lastIndexOf(") ");
    if (name < 0) {
      return Optional.empty();
    }
    String[] fields = stat.substring(name + 2).split(" ");
    boolean isDead = fields[0].equals("Z") || fields[0].equals("X");
    return isDead ? Optional.empty() : Optional.of(fields[START_FIELD]);
  }

  /** Reads a /proc file of a process; returns an empty string if the process has exited. */
  private static String read(long pid, String file) {
    try {
      return Files.readString(
          PROC.resolve(Long.toString(pid)).resolve(file), StandardCharsets.ISO_8859_1);
    } catch (IOException exited) {
      return "";
    }
  }
}
