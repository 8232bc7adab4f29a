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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.kvstore.server.EtcdLogSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Applies the logging flags of {@code kontiki etcd}. The level applies to the datastore; the format
 * and the outputs apply to the whole process. {@code KONTIKI_LOG} and {@code KONTIKI_LOG_FORMAT}
 * override the flags. Loaded through {@link java.util.ServiceLoader}.
 */
public final class EtcdLogConfigurer implements EtcdLogSettings.Configurer {
  /** Logback deletes no files without an age limit. */
  private static final int UNLIMITED_DAYS = 3_650;

  /** Called by {@link java.util.ServiceLoader}. */
  public EtcdLogConfigurer() {}

  @Override
  public void configure(EtcdLogSettings settings) {
    configure((LoggerContext) LoggerFactory.getILoggerFactory(), settings, System.getenv());
  }

  static void configure(
      LoggerContext context, EtcdLogSettings settings, Map<String, String> environment) {
    if (settings.level() != null && environment.getOrDefault("KONTIKI_LOG", "").isEmpty()) {
      LogConfiguration.apply(
          context, "kontiki.kvstore=%1$s,kontiki.pki=%1$s".formatted(settings.level()));
    }
    String format =
        environment.getOrDefault("KONTIKI_LOG_FORMAT", "").isEmpty() ? settings.format() : null;
    if (format == null && settings.outputs().isEmpty()) {
      return;
    }
    List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
    List<String> failed = new ArrayList<>();
    for (String output : settings.outputs()) {
      Appender<ILoggingEvent> appender = open(context, output, format, settings.rotation());
      if (appender.isStarted()) {
        appenders.add(appender);
      } else {
        failed.add(output);
      }
    }
    if ((appenders.isEmpty() || !failed.isEmpty())
        && !settings.outputs().contains(EtcdLogSettings.STDERR)) {
      appenders.add(open(context, EtcdLogSettings.STDERR, format, null));
    }
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    appenders.forEach(root::addAppender);
    for (String output : failed) {
      context
          .getLogger(EtcdLogConfigurer.class)
          .warn(
              "--log-outputs: cannot write to {}, using standard error; check the path and its"
                  + " permissions",
              output);
    }
  }

  /** Returns an appender that is not started if the output cannot be opened. */
  private static Appender<ILoggingEvent> open(
      LoggerContext context,
      String output,
      @Nullable String format,
      EtcdLogSettings.@Nullable Rotation rotation) {
    OutputStreamAppender<ILoggingEvent> appender =
        switch (output) {
          case EtcdLogSettings.STDERR -> console("System.err");
          case EtcdLogSettings.STDOUT -> console("System.out");
          default -> file(context, output, rotation);
        };
    appender.setContext(context);
    appender.setName(output);
    appender.setEncoder(encoder(context, format));
    appender.start();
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
