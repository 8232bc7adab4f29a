package kontiki.orchestrator.cli.stream;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The terminal on stdin. Raw mode lasts until it is closed or the process exits. Linux only. */
final class LocalTerminal implements AutoCloseable {
  private static final int STDIN = 0;
  private static final int TCSANOW = 0;
  private static final long TIOCGWINSZ = 0x5413;

  /** Larger than {@code struct termios} on any architecture. */
  private static final int TERMIOS_BYTES = 256;

  private static final ValueLayout INT = ValueLayout.JAVA_INT;
  private static final ValueLayout POINTER = ValueLayout.ADDRESS;
  private static final MethodHandle TCGETATTR =
      function("tcgetattr", FunctionDescriptor.of(INT, INT, POINTER));
  private static final MethodHandle TCSETATTR =
      function("tcsetattr", FunctionDescriptor.of(INT, INT, INT, POINTER));
  private static final MethodHandle CFMAKERAW =
      function("cfmakeraw", FunctionDescriptor.ofVoid(POINTER));
  private static final MethodHandle IOCTL =
      function(
          "ioctl",
          FunctionDescriptor.of(INT, INT, ValueLayout.JAVA_LONG, POINTER),
          Linker.Option.firstVariadicArg(2));

  private final MemorySegment original = Arena.ofAuto().allocate(TERMIOS_BYTES, Long.BYTES);
  private final MemorySegment window = Arena.ofAuto().allocate(ValueLayout.JAVA_SHORT, 4);

  private LocalTerminal() {}

  /** Returns the terminal, still in normal mode, or null if stdin is not a terminal. */
  static @Nullable LocalTerminal find() {
    LocalTerminal terminal = new LocalTerminal();
    return Objects.equals(call(TCGETATTR, STDIN, terminal.original), 0) ? terminal : null;
  }

  /** Passes all keys through unchanged, including Ctrl-C, and disables local echo. */
  void enterRawMode() {
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    MemorySegment raw = Arena.ofAuto().allocate(TERMIOS_BYTES, Long.BYTES).copyFrom(original);
    call(CFMAKERAW, raw);
    call(TCSETATTR, STDIN, TCSANOW, raw);
  }

  record Size(int columns, int rows) {}

  /** Returns the window size. Not thread-safe. */
  Size size() {
    call(IOCTL, STDIN, TIOCGWINSZ, window);
    return new Size(
        Short.toUnsignedInt(window.getAtIndex(ValueLayout.JAVA_SHORT, 1)),
        Short.toUnsignedInt(window.getAtIndex(ValueLayout.JAVA_SHORT, 0)));
  }

  @Override
  public void close() {
    call(TCSETATTR, STDIN, TCSANOW, original);
  }

  private static MethodHandle function(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
  }

  private static @Nullable Object call(MethodHandle function, Object... arguments) {
    try {
      return function.invokeWithArguments(arguments);
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
