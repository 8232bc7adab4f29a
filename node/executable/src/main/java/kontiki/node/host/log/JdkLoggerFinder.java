package kontiki.node.host.log;

import java.util.Arrays;
import java.util.Locale;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/**
 * Writes the JDK's own warnings and errors to standard error, one line each. The JDK finds this
 * class through {@link java.util.ServiceLoader}. Without it, the JDK initializes java.util.logging
 * when a command first reads a certificate, which takes longer than the read itself. Thread-safe.
 */
public final class JdkLoggerFinder extends System.LoggerFinder {

  /** Called by {@link java.util.ServiceLoader}. */
  public JdkLoggerFinder() {}

  @Override
  public System.Logger getLogger(String name, Module module) {
    return new StderrLogger(name);
  }

  private record StderrLogger(String name) implements System.Logger {
    @Override
    public String getName() {
      return name;
    }

    @Override
    public boolean isLoggable(Level level) {
      return level.compareTo(Level.WARNING) >= 0 && level != Level.OFF;
    }

    @Override
    public void log(
        Level level,
        @Nullable ResourceBundle bundle,
        @Nullable String message,
        @Nullable Throwable thrown) {
      if (isLoggable(level)) {
        String errorSuffix = thrown == null ? "" : " error=" + thrown;
        System.err.println(level + " " + name + " " + message + errorSuffix);
      }
    }

    @Override
    public void log(
        Level level,
        @Nullable ResourceBundle bundle,
        @Nullable String format,
        @Nullable Object @Nullable ... parameters) {
      if (isLoggable(level)) {
        String parameterSuffix = parameters == null ? "" : " " + Arrays.toString(parameters);
        System.err.println(
            level.getName().toUpperCase(Locale.ROOT) + " " + name + " " + format + parameterSuffix);
      }
    }
  }
}
