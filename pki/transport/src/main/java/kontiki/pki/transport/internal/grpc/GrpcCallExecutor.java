package kontiki.pki.transport.internal.grpc;

import io.netty.util.concurrent.FastThreadLocal;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Runs the events of gRPC calls: inline on the event loop for methods that never block, and on the
 * executor for all others. grpc-java submits tasks without identifying their call, so the event
 * loop sets a thread-local flag around each event. Thread-safe.
 */
public final class GrpcCallExecutor implements Executor {
  private final Executor executor;
  private final Predicate<String> neverBlocks;
  private final FastThreadLocal<Boolean> inline = new FastThreadLocal<>();

  /**
   * @param neverBlocks tests a full method name
   */
  public GrpcCallExecutor(Executor executor, Predicate<String> neverBlocks) {
    this.executor = executor;
    this.neverBlocks = neverBlocks;
  }

  /** Called once per gRPC call. */
  public boolean runsInline(String method) {
    return neverBlocks.test(method);
  }

  /** Passes an event to grpc-java. Called on the event loop. */
  public void dispatch(boolean runInline, Runnable event) {
    if (!runInline || inline.isSet()) {
      event.run();
      return;
    }
    inline.set(true);
    try {
      event.run();
    } finally {
      inline.remove();
    }
  }

  @Override
  public void execute(Runnable task) {
    if (inline.isSet()) {
      task.run();
    } else {
      executor.execute(task);
    }
  }
}
