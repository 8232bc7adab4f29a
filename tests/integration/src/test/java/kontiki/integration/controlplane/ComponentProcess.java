package kontiki.integration.controlplane;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import kontiki.node.host.Main;
import kontiki.tests.support.ProcessImage;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Runs a Kontiki command in a separate process and captures its log. */
public final class ComponentProcess implements AutoCloseable {
  /** Long because a busy host is slow. Waits return as soon as their condition holds. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final Pattern PORT = Pattern.compile("127\\.0\\.0\\.1:(\\d+)");

  private static final ProcessImage IMAGE = new ProcessImage(new ComponentTraining());

  private final String name;
  private final Path log;
  private final Process process;

  private ComponentProcess(String name, Path log, Process process) {
    this.name = name;
    this.log = log;
    this.process = process;
  }

  /**
   * @param levels the log levels, as in KONTIKI_LOG
   */
  static ComponentProcess start(Path directory, String levels, List<String> arguments)
      throws IOException {
    List<String> command = command(arguments);
    // A killed process can leave native libraries in its temporary directory.
    command.add(1, "-Djava.io.tmpdir=" + directory);
    return launch(directory, arguments.getFirst(), levels, command);
  }

  /** Returns the command line that runs Kontiki with these arguments. */
  static List<String> command(List<String> arguments) throws IOException {
    List<String> command;
    try {
      command = new ArrayList<>(IMAGE.java());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while the AOT cache was recorded", e);
    }
    command.add(Main.class.getName());
    command.addAll(arguments);
    return command;
  }

  /** Runs a complete command line. Its log is NAME.log in the directory. */
  static ComponentProcess launch(Path directory, String name, String levels, List<String> command)
      throws IOException {
    Path log = directory.resolve(name + ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().put("KONTIKI_LOG", levels);
    return new ComponentProcess(name, log, builder.start());
  }

  long pid() {
    return process.pid();
  }

  /** Suspends the process, unless it has exited, until the result is closed. */
  public AutoCloseable pause() throws IOException, InterruptedException {
    signal("STOP");
    return () -> signal("CONT");
  }

  /** Sends SIGTERM, and waits until the process has exited. */
  void terminate() throws InterruptedException {
    process.destroy();
    process.waitFor();
  }

  private void signal(String signal) throws IOException, InterruptedException {
    if (process.isAlive()
        && new ProcessBuilder("kill", "-" + signal, "" + pid()).start().waitFor() != 0) {
      throw new IOException("cannot send SIG" + signal + " to " + name);
    }
  }

  /** Returns the port that the component logs in a line with these words. */
  int port(String words) throws InterruptedException {
    return PORT.matcher(line(each -> each.contains(words)))
        .results()
        .mapToInt(found -> Integer.parseInt(found.group(1)))
        .findFirst()
        .orElseThrow();
  }

  /** Waits for the first log line that matches. */
  String line(Predicate<String> wanted) throws InterruptedException {
    return await(lines -> lines.stream().filter(wanted).findFirst());
  }

  /** Waits until the log has this many lines, and returns them all. */
  List<String> awaitLines(int count) throws InterruptedException {
    return await(lines -> lines.size() < count ? Optional.empty() : Optional.of(lines));
  }

  private <T> T await(Function<List<String>, Optional<T>> search) throws InterruptedException {
    Supplier<AssertionError> missing =
        () ->
            new AssertionError(
                name + " did not log the expected text; its log:\n" + String.join("\n", lines()));
    try {
      Awaitility.await()
          .dontCatchUncaughtExceptions()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(10))
          .atMost(TIMEOUT)
          .until(() -> !process.isAlive() || search.apply(lines()).isPresent());
    } catch (ConditionTimeoutException _) {
      throw missing.get();
    }
    return search.apply(lines()).orElseThrow(missing);
  }

  /** Waits for the first log line that contains all these words. */
  LogLine line(String... words) throws InterruptedException {
    return new LogLine(line(each -> LogLine.hasWords(each, words)));
  }

  /** Returns the lines logged so far that contain all these words. */
  List<LogLine> linesWith(String... words) {
    return lines().stream()
        .filter(each -> LogLine.hasWords(each, words))
        .map(LogLine::new)
        .toList();
  }

  List<String> lines() {
    try {
      return Files.readAllLines(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
    try {
      process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
