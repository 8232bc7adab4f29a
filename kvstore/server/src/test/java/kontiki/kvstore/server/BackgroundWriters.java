package kontiki.kvstore.server;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import kontiki.kvstore.api.KvClient;

/** Background writers that each use one member. Writes to a dead member just fail. */
final class BackgroundWriters {
  private static final int WRITERS = 8;

  /** Throttles the writers: starting members need CPU, and every key is compared at the end. */
  private static final long PAUSE_MILLIS = 50;

  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AtomicLong lastStart = new AtomicLong();
  private final AtomicLong lastEnd = new AtomicLong();
  private final List<Thread> threads;

  BackgroundWriters(ProcessCluster cluster, Set<String> acknowledged) {
    List<Integer> members = cluster.runningMembers();
    threads =
        IntStream.range(0, WRITERS)
            .mapToObj(i ->
                Thread.ofVirtual()
                    .start(() -> {
                      int member = members.get(i % members.size());
                      try (KvClient client =
                          cluster.client(List.of(member), Duration.ofSeconds(20))) {
                        write(i, client, acknowledged);
                      }
                    }))
            .toList();
  }

  private void write(int writer, KvClient client, Set<String> acknowledged) {
    for (int n = 0; !isStoppedAfterPause(); n++) {
      String key = "w/" + writer + "/" + n;
      long begin = System.nanoTime();
      try {
        client.put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8("x".repeat(100)));
      } catch (StatusRuntimeException e) {
        continue;
      }
      acknowledged.add(key);
      synchronized (this) {
        if (begin > lastStart.get()) {
          lastStart.set(begin);
          lastEnd.set(System.nanoTime());
        }
      }
    }
  }

  private boolean isStoppedAfterPause() {
    try {
      return stopped.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** Returns approximately when the first write started after {@code nanos} was acknowledged. */
  long awaitWriteBegunAfter(long nanos) throws InterruptedException {
    TestCluster.await("a write after the kill", () -> lastStart.get() > nanos);
    return lastEnd.get();
  }

  void stop() throws InterruptedException {
    stopped.countDown();
    for (Thread thread : threads) {
      thread.join();
    }
  }
}
