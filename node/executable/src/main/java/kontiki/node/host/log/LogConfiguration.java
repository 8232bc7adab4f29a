package kontiki.node.host.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.util.Map;

/**
 * Configures logging: one line per event on standard error, so that standard output holds only a
 * command's result. Logback finds this class through {@link java.util.ServiceLoader}. The
 * configuration is in code because parsing an XML file would add 100 ms to every command.
 *
 * <p>{@code KONTIKI_LOG} sets levels, for example {@code info} or {@code
 * warn,kontiki.kvstore=debug}. {@code KONTIKI_LOG_FORMAT=json} writes JSON lines.
 */
public final class LogConfiguration extends ContextAwareBase implements Configurator {
  /** System property that holds the default level of this process; {@code warn} if absent. */
  public static final String LEVEL_PROPERTY = "kontiki.log";

  /** Levels for libraries whose routine logs are noise to an operator. */
  private static final Map<String, Level> LIBRARY_LEVELS =
      Map.of(
          "org.apache.ratis", Level.ERROR,
          "io.netty", Level.WARN,
          // Warns on a host without a MAC address, which Netty uses only for channel IDs.
          "io.netty.util.internal.MacAddressUtil", Level.ERROR,
          "io.grpc", Level.WARN,
          "io.fabric8", Level.WARN,
          "org.testcontainers", Level.OFF,
          "com.github.dockerjava", Level.OFF);

  /** Called by {@link java.util.ServiceLoader}. */
  public LogConfiguration() {}

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setContext(context);
    console.setName("standard-error");
    console.setTarget("System.err");
    console.setEncoder(encoder(context));
    console.start();
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.addAppender(console);
    LIBRARY_LEVELS.forEach((name, level) -> context.getLogger(name).setLevel(level));
    String levels = System.getenv("KONTIKI_LOG");
    apply(context, System.getProperty(LEVEL_PROPERTY, "warn"));
    if (levels != null) {
      apply(context, levels);
    }
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /**
   * Sets levels from a list such as {@code info,org.apache.ratis=debug}. An entry without a logger
   * name sets the root level.
   */
  static void apply(LoggerContext context, String levels) {
    for (String entry : levels.split(",", -1)) {
      int equals = entry.indexOf('=');
      String logger = equals < 0 ? Logger.ROOT_LOGGER_NAME : entry.substring(0, equals).strip();
      String level = entry.substring(equals + 1).strip();
      context.getLogger(logger).setLevel(Level.toLevel(level, Level.INFO));
    }
  }

  static Encoder<ILoggingEvent> encoder(LoggerContext context) {
    if ("json".equals(System.getenv("KONTIKI_LOG_FORMAT"))) {
      JsonLogEncoder encoder = new JsonLogEncoder();
      encoder.setContext(context);
      encoder.start();
      return encoder;
    }
    return textEncoder(context);
  }

  static Encoder<ILoggingEvent> textEncoder(LoggerContext context) {
    TextLogLayout layout = new TextLogLayout();
    layout.setContext(context);
    layout.start();
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(context);
    encoder.setLayout(layout);
    encoder.start();
    return encoder;
  }
}
