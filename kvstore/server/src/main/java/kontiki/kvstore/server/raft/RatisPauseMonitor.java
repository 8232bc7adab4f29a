package kontiki.kvstore.server.raft;

import java.lang.reflect.Field;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JvmPauseMonitor;

/**
 * Switches the Ratis thread that makes a leader step down after a long JVM pause. It wakes up
 * several times a second, and a group's only member has no one to give way to. Ratis has no setting
 * for this. For use by one thread.
 */
public final class RatisPauseMonitor {
  private final JvmPauseMonitor monitor;
  private boolean isEnabled = true;

  RatisPauseMonitor(RaftServer server) {
    try {
      Field field = server.getClass().getDeclaredField("pauseMonitor");
      field.setAccessible(true);
      monitor = (JvmPauseMonitor) field.get(server);
    } catch (ReflectiveOperationException changed) {
      throw new LinkageError("this version of Ratis has no pause monitor", changed);
    }
  }

  /** May be called only while the server is running. */
  public void setEnabled(boolean enabled) {
    if (enabled && !isEnabled) {
      monitor.start();
    } else if (!enabled && isEnabled) {
      monitor.stop();
    }
    isEnabled = enabled;
  }
}
