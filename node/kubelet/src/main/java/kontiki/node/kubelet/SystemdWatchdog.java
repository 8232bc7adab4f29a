package kontiki.node.kubelet;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import kontiki.node.kubelet.task.PeriodicTask;
import kontiki.pki.transport.SystemdNotifier;

/**
 * Sends heartbeats to systemd while the kubelet is healthy, if its unit has {@code WatchdogSec}.
 */
record SystemdWatchdog(Path socket, Duration timeout, BooleanSupplier healthy)
    implements PeriodicTask.Iteration {
  /**
   * Reads the variables of sd_watchdog_enabled(3). Those meant for a parent process do not apply.
   */
  static Optional<SystemdWatchdog> of(Map<String, String> environment, BooleanSupplier healthy) {
    String socket = environment.getOrDefault(SystemdNotifier.VARIABLE, "");
    String micros = environment.getOrDefault("WATCHDOG_USEC", "");
    String pid = Long.toString(ProcessHandle.current().pid());
    return !socket.isEmpty()
            && micros.matches("[1-9]\\d{0,14}")
            && environment.getOrDefault("WATCHDOG_PID", pid).equals(pid)
        ? Optional.of(
            new SystemdWatchdog(
                Path.of(socket), Duration.ofNanos(Long.parseLong(micros) * 1000), healthy))
        : Optional.empty();
  }

  @Override
  public Duration run() {
    if (healthy.getAsBoolean()) {
      SystemdNotifier.notifyWatchdog(socket);
    }
    return timeout.dividedBy(2);
  }
}
