package kontiki.node.proxy.packets;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs code in a network namespace, on a dedicated thread. Sockets that the code opens stay in that
 * namespace, whichever thread uses them later. The thread leaves the namespace before it wakes the
 * caller, because waking may start a virtual thread carrier, which would inherit the namespace
 * permanently.
 */
final class NetnsExecutor {

  private static final int CLONE_NEWNET = 0x40000000;
  private static final Linker LINKER = Linker.nativeLinker();
  private static final MethodHandle OPEN =
      function(
          "open",
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
  private static final MethodHandle SETNS =
      function(
          "setns",
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
  private static final MethodHandle CLOSE =
      function("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

  /** The namespace of the process's main thread. */
  private static final String ORIGINAL_NAMESPACE = "/proc/self/ns/net";

  private NetnsExecutor() {}

  static MethodHandle function(String name, FunctionDescriptor shape) {
    return LINKER.downcallHandle(LINKER.defaultLookup().find(name).orElseThrow(), shape);
  }

  static <T> T in(String name, Callable<T> code) throws Exception {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            enter("/run/netns/" + name);
            T response;
            try {
              response = code.call();
            } finally {
              enter(ORIGINAL_NAMESPACE);
            }
            result.complete(response);
          } catch (Throwable failed) {
            result.completeExceptionally(failed);
          }
        });
    try {
      return result.get(20, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof Exception cause) {
        throw cause;
      }
      throw failed;
    }
  }

  private static void enter(String path) throws Throwable {
    try (Arena arena = Arena.ofConfined()) {
      int file = (int) OPEN.invokeExact(arena.allocateFrom(path), 0);
      if (file < 0) {
        throw new IllegalStateException("there is no namespace " + path);
      }
      int done = (int) SETNS.invokeExact(file, CLONE_NEWNET);
      int closed = (int) CLOSE.invokeExact(file);
      if (done != 0 || closed != 0) {
        throw new IllegalStateException("cannot enter namespace " + path);
      }
    }
  }
}
