package kontiki.chaos.cluster;

import java.io.IOException;
import java.time.Duration;

/**
 * One member, as a process or a container, that can be restarted with the same command line and
 * files. Used by one thread at a time, except that any thread may check whether it is running.
 */
public interface ChaosEtcdMember {

  boolean isRunning();

  /** Starts a stopped member without waiting for it to become ready. */
  void start() throws IOException;

  /** Waits for the member to exit on its own. Returns false if it is still running. */
  boolean awaitExit(Duration timeout) throws IOException;

  /** Sends SIGKILL if the member is running, and waits for all its processes to exit. */
  void kill() throws IOException;

  /** Sends SIGTERM, then SIGKILL after a timeout, and waits for all its processes to exit. */
  void terminate() throws IOException;

  /** Suspends the member. Its connections stay open. */
  void pause() throws IOException;

  void resume() throws IOException;
}
