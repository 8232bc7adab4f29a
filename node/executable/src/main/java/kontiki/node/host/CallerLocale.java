package kontiki.node.host;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/**
 * Undoes the launcher's change of LC_ALL, which only the start of the JVM needs. Child processes
 * and Compose files then see the caller's value. Call it before the first use of {@link
 * System#getenv}, which copies the environment, and before other threads start.
 */
final class CallerLocale {
  private CallerLocale() {}

  static void restore() {
    String original = System.getProperty("kontiki.callerLocale");
    if (original == null) {
      return;
    }
    // Given a name without a value, the C library's putenv removes the variable.
    String variable = original.isEmpty() ? "LC_ALL" : "LC_ALL=" + original;
    Linker linker = Linker.nativeLinker();
    MethodHandle putenv =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("putenv"), FunctionDescriptor.of(JAVA_INT, ADDRESS));
    try {
      // The string becomes part of the environment, so it is never freed.
      var _ = (int) putenv.invokeExact(Arena.global().allocateFrom(variable));
    } catch (Throwable failure) {
      throw new IllegalStateException("cannot restore LC_ALL", failure);
    }
  }
}
