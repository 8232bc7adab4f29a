package kontiki.orchestrator.federation.api;

import java.io.IOException;

/** A controller that reads the current state at each interval. Used by one thread at a time. */
public interface PeriodicController extends AutoCloseable {
  /** Runs one pass. After an exception, the caller closes the controller and creates a new one. */
  void sync() throws IOException, InterruptedException;

  @Override
  void close();
}
