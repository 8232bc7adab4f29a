package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Accesses volumes on platform threads, with a timeout. A tenant can name an NFS server that stops
 * responding; a virtual thread would then block one of the few carriers that all pods share. At
 * most one thread is blocked for each volume. Thread-safe.
 */
final class VolumeIoExecutor {
  private final Duration timeout;
  private final Set<Path> blocked = ConcurrentHashMap.newKeySet();

  VolumeIoExecutor(Duration timeout) {
    this.timeout = timeout;
  }

  <T> T call(Path volume, Callable<T> access) throws IOException {
    if (blocked.contains(volume)) {
      throw notResponding();
    }
    FutureTask<T> task =
        new FutureTask<>(access) {
          @Override
          protected void done() {
            blocked.remove(volume);
          }
        };
    Thread.ofPlatform().daemon().name("volume-access").start(task);
    try {
      return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException slow) {
      blocked.add(volume);
      if (task.isDone()) {
        blocked.remove(volume);
      }
      throw notResponding();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while accessing a volume");
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof IOException cause
          ? cause
          : new IOException(failed.getCause());
    }
  }

  private static IOException notResponding() {
    return new IOException("the volume's file system is not responding: check its server");
  }
}
