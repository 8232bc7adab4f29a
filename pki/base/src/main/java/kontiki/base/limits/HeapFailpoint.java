package kontiki.base.limits;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets a chaos run use up the heap of a component, as a leak would. While a certain file exists, a
 * thread holds nearly all of the memory that was free. It runs only if {@link #PROPERTY} is set.
 */
public final class HeapFailpoint {
  /** The system property that names the directory of the file. */
  public static final String PROPERTY = "kontiki.heapFailpoint";

  private static final int LEFT_BYTES = 2 << 20;
  private static final int CHUNK_BYTES = 64 << 10;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private HeapFailpoint() {}

  /** Returns the file for one process. The next process of a component is not affected. */
  public static Path file(Path directory, long pid) {
    return directory.resolve("fill-heap-" + pid);
  }

  public static void startIfEnabled() {
    String directory = System.getProperty(PROPERTY);
    if (directory != null) {
      Path file = file(Path.of(directory), ProcessHandle.current().pid());
      Thread.ofPlatform().daemon().name("heap-failpoint").start(() -> follow(file));
    }
  }

  private static void follow(Path file) {
    List<byte[]> held = new ArrayList<>();
    Runtime runtime = Runtime.getRuntime();
    try {
      while (true) {
        if (!Files.exists(file)) {
          held.clear();
        } else if (held.isEmpty()) {
          System.gc();
          long free = runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory();
          for (; free > LEFT_BYTES; free -= CHUNK_BYTES) {
            held.add(new byte[CHUNK_BYTES]);
          }
        }
        Thread.sleep(POLL_INTERVAL);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
