package kontiki.bench.cost;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The CPU time of a process so far, in nanoseconds. Immutable.
 *
 * @param processNanos includes threads that have exited, but is only as exact as a clock tick
 * @param workers the exact time of each thread that is not a JIT compiler
 */
record CpuSample(long processNanos, Map<Path, Long> workers, Map<Path, Long> compilers) {
  /** The kernel rounds both user and system time to ticks of 10 ms. */
  private static final long ROUNDING_NANOS = 20_000_000;

  static CpuSample of(ProcessHandle process) throws IOException {
    var workers = new HashMap<Path, Long>();
    var compilers = new HashMap<Path, Long>();
    try (var threads = Files.newDirectoryStream(Path.of("/proc/" + process.pid(), "task"))) {
      for (Path thread : threads) {
        try {
          String name = Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1);
          String times = Files.readString(thread.resolve("schedstat"));
          (name.contains(" CompilerThre") ? compilers : workers)
              .put(thread, Long.parseLong(times.substring(0, times.indexOf(' '))));
        } catch (IOException e) {
          if (Files.exists(thread)) { // Otherwise, the thread has just exited.
            throw e;
          }
        }
      }
    }
    long total = process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    return new CpuSample(total, workers, compilers);
  }

  /** Returns the time used since the earlier sample, without that of JIT compilation. */
  long workSince(CpuSample earlier) {
    long withExitedThreads =
        processNanos - earlier.processNanos - compilationSince(earlier) - ROUNDING_NANOS;
    return Math.max(difference(workers, earlier.workers), withExitedThreads);
  }

  long compilationSince(CpuSample earlier) {
    return difference(compilers, earlier.compilers);
  }

  private static long difference(Map<Path, Long> later, Map<Path, Long> earlier) {
    return later.entrySet().stream()
        .mapToLong(thread -> thread.getValue() - earlier.getOrDefault(thread.getKey(), 0L))
        .sum();
  }
}
