package kontiki.node.kubelet.files;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The Linux system calls that the JDK lacks. They go through syscall(2), because glibc exports
 * getdents64 only since 2.30 and mknodat since 2.33. Every integer or pointer argument is passed in
 * a 64-bit register, so one signature serves them all. Thread-safe.
 */
public enum SystemCall {
  OPENAT(257, 56),
  CLOSE(3, 57),
  STATX(332, 291),
  GETDENTS64(217, 61),
  LSEEK(8, 62),
  PREAD(17, 67),
  READ(0, 63),
  WRITE(1, 64),
  SOCKET(41, 198),
  READLINKAT(267, 78),
  SYMLINKAT(266, 36),
  MKNODAT(259, 33),
  IOCTL(16, 29),
  UTIMENSAT(280, 88),
  LISTXATTR(194, 11),
  GETXATTR(191, 8),
  SETXATTR(188, 5),
  SYNCFS(306, 267),
  MOUNT(165, 40),
  UMOUNT2(166, 39),
  OPEN_TREE(428, 428),
  QUOTACTL_FD(443, 443);

  public static final int ENOENT = 2;
  private static final int MAX_ARGUMENTS = 5;
  private static final StructLayout STATE = Linker.Option.captureStateLayout();
  private static final long ERRNO =
      STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
  private static final MethodHandle CALL =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("syscall"),
              FunctionDescriptor.of(
                  ValueLayout.JAVA_LONG,
                  ValueLayout.JAVA_LONG,
                  ValueLayout.JAVA_LONG,
                  ValueLayout.JAVA_LONG,
                  ValueLayout.JAVA_LONG,
                  ValueLayout.JAVA_LONG,
                  ValueLayout.JAVA_LONG),
              Linker.Option.captureCallState("errno"),
              Linker.Option.firstVariadicArg(1));

  private final long number;

  SystemCall(int amd64, int arm64) {
    String arch = System.getProperty("os.arch");
    number =
        switch (arch) {
          case "amd64" -> amd64;
          case "aarch64" -> arm64;
          default ->
              throw new IllegalStateException(
                  "the kubelet runs only on amd64 and arm64, not on " + arch);
        };
  }

  /**
   * Invokes the system call.
   *
   * @param arguments numbers, strings, {@link RawFileNameBytes}s and native memory segments
   * @return the lower 32 bits of the result
   * @throws NoSuchFileException for ENOENT
   */
  public int call(Object... arguments) throws IOException {
    long result = resultOrNegatedErrno(arguments);
    if (result >= 0) {
      return (int) result;
    }
    String names =
        Arrays.stream(arguments)
            .filter(RawFileNameBytes.class::isInstance)
            .map(Object::toString)
            .collect(Collectors.joining(" "));
    throw -result == ENOENT
        ? new NoSuchFileException(names)
        : new IOException(
            "%s %s: errno %d".formatted(name().toLowerCase(Locale.ROOT), names, -result));
  }

  /** Like {@link #call}, but returns errno, or 0 on success. */
  public int tryCall(Object... arguments) throws IOException {
    return (int) Math.max(0, -resultOrNegatedErrno(arguments));
  }

  /** Throws if {@link #tryCall} returned an error. The action completes "cannot ...". */
  public static void check(int errno, String action) throws IOException {
    if (errno != 0) {
      throw new IOException("cannot " + action + ": errno " + errno);
    }
  }

  private long resultOrNegatedErrno(Object[] arguments) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      long[] words = new long[MAX_ARGUMENTS];
      for (int i = 0; i < arguments.length; i++) {
        words[i] = word(arguments[i], arena);
      }
      MemorySegment state = arena.allocate(STATE);
      long result = invoke(state, words);
      return result == -1
          ? -state.get(ValueLayout.JAVA_INT, ERRNO)
          : Integer.toUnsignedLong((int) result);
    }
  }

  private static long word(Object argument, Arena arena) throws IOException {
    return switch (argument) {
      case RawFileNameBytes name when name.bytes().indexOf(0) >= 0 ->
          throw new IOException("a file name must not contain a null character");
      case RawFileNameBytes name ->
          arena.allocateFrom(name.bytes(), StandardCharsets.ISO_8859_1).address();
      case String text -> arena.allocateFrom(text).address();
      case MemorySegment memory -> memory.address();
      default -> ((Number) argument).longValue();
    };
  }

  private long invoke(MemorySegment state, long[] words) {
    try {
      return (long)
          CALL.invokeExact(state, number, words[0], words[1], words[2], words[3], words[4]);
    } catch (RuntimeException | Error unchecked) {
      throw unchecked;
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
