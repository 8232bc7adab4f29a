package kontiki.pki.transport;

import io.netty.util.concurrent.FastThreadLocal;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Runs the events of gRPC calls: inline on the event loop for methods that never block, and on the
 * executor for all others. grpc-java submits tasks without identifying their call, so the event
 * loop sets a thread-local flag around each event. Thread-safe.
 */
final class CallExecutor implements Executor {
  private final Executor executor;
  private final Predicate<String> neverBlocks;
  private final FastThreadLocal<Boolean> here = new FastThreadLocal<>();

  /**
   * @param neverBlocks tests a full method name
   */
  CallExecutor(Executor executor, Predicate<String> neverBlocks) {
    this.executor = executor;
    this.neverBlocks = neverBlocks;
  }

  /** Called once per gRPC call. */
  boolean runsHere(String method) {
    return neverBlocks.test(method);
  }

  /** Passes an event to grpc-java. Called on the event loop. */
  void event(boolean runsHere, Runnable event) {
    if (!runsHere || here.isSet()) {
      event.run();
      return;
    }
    here.set(true);
    try {
      event.run();
    } finally {
      here.remove();
    }
  }

  @Override
  public void execute(Runnable task) {
    if (here.isSet()) {
      task.run();
    } else {
      executor.execute(task);
    }
  }
}
