package kontiki.bench.cost;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import kontiki.bench.ProgressReporter;

/** Samples one process while a step runs, and prints a row of a table. Not thread-safe. */
final class StepMeter {
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final String ROW = "%-9s %8s %8s %8s %9s %9s  %s\n";

  private final ProgressReporter progress;
  private final Consumer<String> out;
  private long peakRssKib;
  private long peakAnonymousKib;

  StepMeter(ProgressReporter progress, Consumer<String> out) {
    this.progress = progress;
    this.out = out;
    row("STEP", "TIME_S", "CPU_S", "RSS_MIB", "ANON_MIB", "DISK_MIB", "RESULT");
  }

  /**
   * @param data the directory whose size is reported after the step
   * @param step returns its result in a few words
   */
  void measure(String name, ProcessHandle process, Path data, Callable<String> step)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    Duration cpuBefore = process.info().totalCpuDuration().orElse(Duration.ZERO);
    Duration cpu = cpuBefore;
    peakRssKib = 0;
    peakAnonymousKib = 0;
    var task = new FutureTask<>(step);
    Thread thread = Thread.ofPlatform().name(name).daemon().start(task);
    try {
      boolean finished;
      do {
        finished = thread.join(INTERVAL);
        cpu = process.info().totalCpuDuration().orElse(cpu);
        sampleMemory(process);
        progress.begin(
            name + ": " + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() + " s");
        if (progress.isInterrupted()) {
          throw new IOException("interrupted");
        }
      } while (!finished);
      row(
          name,
          seconds(Duration.ofNanos(System.nanoTime() - startNanos)),
          seconds(cpu.minus(cpuBefore)),
          peakRssKib >> 10,
          peakAnonymousKib >> 10,
          MeasuredServer.size(data.toFile()) >> 20,
          task.get());
    } catch (ExecutionException e) {
      throw new IOException("the step '" + name + "' failed: " + e.getCause(), e.getCause());
    } finally {
      thread.interrupt();
    }
  }

  private void sampleMemory(ProcessHandle process) throws IOException {
    Path status = Path.of("/proc/" + process.pid(), "status");
    try {
      for (String line : Files.readAllLines(status, StandardCharsets.ISO_8859_1)) {
        if (line.startsWith("VmRSS:")) {
          peakRssKib = Math.max(peakRssKib, number(line));
        } else if (line.startsWith("RssAnon:")) {
          peakAnonymousKib = Math.max(peakAnonymousKib, number(line));
        }
      }
    } catch (IOException e) {
      if (Files.exists(status)) { // Otherwise, the process has exited.
        throw e;
      }
    }
  }

  private static long number(String line) {
    return Long.parseLong(line.replaceAll("\\D", ""));
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f", time.toMillis() / 1e3);
  }

  private void row(Object... cells) {
    progress.clear();
    out.accept(String.format(Locale.ROOT, ROW, cells));
  }
}
