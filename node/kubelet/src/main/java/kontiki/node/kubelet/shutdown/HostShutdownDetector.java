package kontiki.node.kubelet.shutdown;

import java.io.IOException;
import java.util.List;
import kontiki.base.process.CommandRunner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a host shutdown from a stop of the kubelet alone. systemd reports the state {@code
 * stopping} as soon as a shutdown begins, before it stops any service. Without systemd a shutdown
 * cannot be detected, and pods keep running.
 *
 * @param command the command that prints the system state
 */
public record HostShutdownDetector(List<String> command) {
  /** The exit code is ignored, because it is non-zero in every state except "running". */
  public static final HostShutdownDetector SYSTEMD =
      new HostShutdownDetector(List.of("systemctl", "is-system-running"));

  private static final Logger LOG = LoggerFactory.getLogger(HostShutdownDetector.class);

  public boolean isShuttingDown() {
    try {
      String state = CommandRunner.tryRun("", command).output().strip();
      LOG.info("event=stop-requested systemState={}", state);
      return state.equals("stopping");
    } catch (IOException absent) {
      LOG.info("event=stop-requested systemState=unknown error={}", absent.getMessage());
      return false;
    }
  }
}
