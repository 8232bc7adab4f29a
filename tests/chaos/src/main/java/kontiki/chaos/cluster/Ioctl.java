package kontiki.chaos.cluster;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;

/** Calls {@code ioctl}, for which Java has no API. */
final class Ioctl {
  private Ioctl() {}

  /** Makes a request that reads or writes the argument, or throws IOException if it fails. */
  static void call(Path file, long request, MemorySegment argument) throws IOException {
    Linker linker = Linker.nativeLinker();
    var open =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("open"),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
    var close =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("close"),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    var ioctl =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("ioctl"),
            FunctionDescriptor.of(
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_LONG,
                ValueLayout.ADDRESS),
            Linker.Option.firstVariadicArg(2));
    int result;
    try (Arena arena = Arena.ofConfined()) {
      int descriptor = (int) open.invokeExact(arena.allocateFrom(file.toString()), 0);
      result = (int) ioctl.invokeExact(descriptor, request, argument);
      var _ = (int) close.invokeExact(descriptor);
    } catch (Throwable e) {
      throw new IOException("cannot call ioctl on " + file, e);
    }
    if (result != 0) {
      throw new IOException(file + " rejected ioctl request " + Long.toHexString(request));
    }
  }
}
