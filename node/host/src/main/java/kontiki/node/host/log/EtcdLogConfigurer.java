package kontiki.node.host.log;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy;
import ch.qos.logback.core.util.FileSize;
import java.util.List;
import kontiki.kvstore.server.EtcdLogSettings;
import kontiki.kvstore.server.EtcdMemberStartException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Applies the logging flags of {@code kontiki etcd}. The level applies to the datastore; the format
 * and the outputs apply to the whole process. Loaded through {@link java.util.ServiceLoader}.
 */
public final class EtcdLogConfigurer implements EtcdLogSettings.Configurer {
  /** Logback deletes no files without an age limit. */
  private static final int UNLIMITED_DAYS = 3_650;

  /** Called by {@link java.util.ServiceLoader}. */
  public EtcdLogConfigurer() {}

  @Override
  public void configure(EtcdLogSettings settings) {
    configure((LoggerContext) LoggerFactory.getILoggerFactory(), settings);
  }

  static void configure(LoggerContext context, EtcdLogSettings settings) {
    if (settings.level() != null) {
      LogConfiguration.apply(
          context, "kontiki.kvstore=%1$s,kontiki.pki=%1$s".formatted(settings.level()));
    }
    if (settings.format() == null && settings.outputs().isEmpty()) {
      return;
    }
    List<String> outputs =
        settings.outputs().isEmpty() ? List.of(EtcdLogSettings.STDERR) : settings.outputs();
    List<Appender<ILoggingEvent>> appenders =
        outputs.stream().map(output -> open(context, output, settings)).toList();
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    appenders.forEach(root::addAppender);
  }

  private static Appender<ILoggingEvent> open(
      LoggerContext context, String output, EtcdLogSettings settings) {
    OutputStreamAppender<ILoggingEvent> appender =
        switch (output) {
          case EtcdLogSettings.STDERR -> console("System.err");
          case EtcdLogSettings.STDOUT -> console("System.out");
          default -> file(context, output, settings.rotation());
        };
    appender.setContext(context);
    appender.setName(output);
    appender.setEncoder(encoder(context, settings.format()));
    appender.start();
    if (!appender.isStarted()) {
      throw new EtcdMemberStartException(
          "--log-outputs: cannot write to " + output + "; check the path and its permissions");
    }
    return appender;
  }

  private static ConsoleAppender<ILoggingEvent> console(String target) {
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setTarget(target);
    return console;
  }

  private static FileAppender<ILoggingEvent> file(
      LoggerContext context, String name, EtcdLogSettings.@Nullable Rotation rotation) {
    if (rotation == null) {
      FileAppender<ILoggingEvent> file = new FileAppender<>();
      file.setFile(name);
      return file;
    }
    RollingFileAppender<ILoggingEvent> file = new RollingFileAppender<>();
    file.setFile(name);
    SizeAndTimeBasedRollingPolicy<ILoggingEvent> policy = new SizeAndTimeBasedRollingPolicy<>();
    policy.setContext(context);
    policy.setParent(file);
    policy.setFileNamePattern(
        name.replaceAll("[%()]", "\\\\$0")
            + ".%d{yyyy-MM-dd, UTC}.%i"
            + (rotation.compress() ? ".gz" : ""));
    policy.setMaxFileSize(new FileSize(rotation.maxFileBytes()));
    policy.setMaxHistory(rotation.maxAgeDays() > 0 ? rotation.maxAgeDays() : UNLIMITED_DAYS);
    if (rotation.maxBackups() > 0) {
      // A file is rotated just after it exceeds the limit.
      policy.setTotalSizeCap(
          new FileSize(
              rotation.maxBackups() * rotation.maxFileBytes() + rotation.maxFileBytes() / 2));
    }
    policy.start();
    file.setRollingPolicy(policy);
    return file;
  }

  private static Encoder<ILoggingEvent> encoder(LoggerContext context, @Nullable String format) {
    if (format == null) {
      return LogConfiguration.encoder(context);
    }
    return format.equals("json") ? new EtcdJsonLogEncoder() : LogConfiguration.textEncoder(context);
  }
}
