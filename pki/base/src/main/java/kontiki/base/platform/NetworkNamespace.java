package kontiki.base.platform;

import java.io.IOException;
import java.lang.foreign.Arena;

/**
 * A network namespace of Linux in which this process can open sockets. It stays usable until the
 * process exits, even if its file disappears. Thread-safe.
 */
public final class NetworkNamespace {
  private static final int READ_ONLY_CLOSE_ON_EXEC = 0x80000;
  private static final int CLONE_NEWNET = 0x40000000;

  private final int own;
  private final int other;

  /** Opens a socket, without blocking. */
  public interface SocketOpener<T> {
    T open() throws IOException;
  }

  private NetworkNamespace(int own, int other) {
    this.own = own;
    this.other = other;
  }

  /** Returns the namespace of the process that started this one. */
  public static NetworkNamespace ofParentProcess() throws IOException {
    long parent = ProcessHandle.current().parent().orElseThrow().pid();
    return new NetworkNamespace(
        descriptor("/proc/self/ns/net"), descriptor("/proc/" + parent + "/ns/net"));
  }

  private static int descriptor(String path) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      return check(
          NativeLibrary.libc()
              .callVariadic("open", 2, arena.allocateFrom(path), READ_ONLY_CLOSE_ON_EXEC),
          "open " + path);
    }
  }

  /**
   * Returns a socket that stays in this namespace, whichever thread uses it. The caller must be a
   * platform thread, because it enters the namespace for a moment.
   */
  public <T> T open(SocketOpener<T> opener) throws IOException {
    if (Thread.currentThread().isVirtual()) {
      throw new IllegalStateException("a virtual thread cannot enter a network namespace");
    }
    enter(other);
    try {
      return opener.open();
    } finally {
      enter(own);
    }
  }

  private static void enter(int descriptor) throws IOException {
    var _ =
        check(
            NativeLibrary.libc().call("setns", descriptor, CLONE_NEWNET),
            "enter a network namespace");
  }

  private static int check(NativeLibrary.Result result, String action) throws IOException {
    if (result.value() < 0) {
      throw new IOException("cannot " + action + ": errno " + result.error());
    }
    return (int) result.value();
  }
}
