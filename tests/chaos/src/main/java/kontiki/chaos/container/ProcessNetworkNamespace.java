package kontiki.chaos.container;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * The network namespace of another local process. A socket stays in the namespace in which it was
 * opened, whichever thread uses it later. Requires root. Thread-safe.
 */
final class ProcessNetworkNamespace {
  /** From linux/sched.h. */
  private static final int CLONE_NEWNET = 0x40000000;

  /** The network namespace of this process. */
  private static final Path OWN_NAMESPACE = Path.of("/proc/self/ns/net");

  private final Path file;

  ProcessNetworkNamespace(long pid) {
    this.file = Path.of("/proc/" + pid + "/ns/net");
  }

  /** Returns a command prefix that enters this namespace. */
  List<String> command() {
    return List.of("nsenter", "--net=" + file);
  }

  /** Opens an unconnected socket in this namespace. */
  SocketChannel socket() throws IOException {
    return inside(() -> SocketChannel.open(StandardProtocolFamily.INET));
  }

  /** Opens an unbound server socket in this namespace. */
  ServerSocketChannel listener() throws IOException {
    return inside(() -> ServerSocketChannel.open(StandardProtocolFamily.INET));
  }

  /**
   * Runs on a dedicated thread, which leaves the namespace before waking the caller. Waking the
   * caller may start a carrier thread for virtual threads, which would inherit the namespace
   * permanently.
   */
  private <S> S inside(Callable<S> opener) throws IOException {
    var task =
        new FutureTask<S>(() -> {
          enter(file);
          try {
            return opener.call();
          } finally {
            enter(OWN_NAMESPACE);
          }
        });
    Thread.ofPlatform().name("network-namespace").start(task);
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw new IOException(
          "cannot open a socket in the members' network namespace: " + e.getCause(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private static void enter(Path network) throws IOException {
    var number = ValueLayout.JAVA_INT;
    var open = function("open", FunctionDescriptor.of(number, ValueLayout.ADDRESS, number));
    var setns = function("setns", FunctionDescriptor.of(number, number, number));
    var close = function("close", FunctionDescriptor.of(number, number));
    int result;
    try (Arena arena = Arena.ofConfined()) {
      int descriptor = (int) open.invokeExact(arena.allocateFrom(network.toString()), 0);
      result = (int) setns.invokeExact(descriptor, CLONE_NEWNET);
      var _ = (int) close.invokeExact(descriptor);
    } catch (Throwable e) {
      throw new IOException("cannot enter " + network, e);
    }
    if (result != 0) {
      throw new IOException(
          "cannot enter " + network + ": the process has exited, or this process is not root");
    }
  }

  private static MethodHandle function(String name, FunctionDescriptor type) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
  }
}
