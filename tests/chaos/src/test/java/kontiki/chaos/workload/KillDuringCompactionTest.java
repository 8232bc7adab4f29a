package kontiki.chaos.workload;

import static kontiki.chaos.workload.EtcdMessages.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import kontiki.chaos.StoreMemberMain;
import kontiki.chaos.cluster.ProcessCluster;
import kontiki.chaos.workload.JournaledHistory.Response;
import kontiki.chaos.workload.JournaledHistory.Result;
import kontiki.chaos.workload.JournaledHistory.Watched;
import kontiki.chaos.workload.JournaledHistory.Write;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.KvWatch;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.WatchListener;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a single member again and again, under creations and deletions that are compacted at once.
 * Some writes then take effect without a response or a watch event, and {@link JournaledHistory}
 * must explain those too. {@code -Dexecutable=/usr/bin/etcd} tests etcd instead.
 */
@Tag("long")
class KillDuringCompactionTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int KILLS = Integer.getInteger("kills", 5);
  private static final int WRITERS = 8;
  private static final int WATCHERS = 2;
  private static final int KEYS = 20;
  private static final String OBJECTS = "/objects/";
  private static final String JOURNAL = "/journal/";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final JournaledHistory history = new JournaledHistory();
  private final Semaphore acknowledged = new Semaphore(0);
  private final CountDownLatch stopped = new CountDownLatch(1);

  private interface Step {
    void run() throws InterruptedException;
  }

  @Test
  void historyIsLinearizableAndWatchesAreComplete(@TempDir Path directory) throws Exception {
    System.out.println("seed=" + SEED);
    String executable = System.getProperty("executable");
    var command = executable == null ? StoreMemberMain.command(directory) : List.of(executable);
    try (var cluster = ProcessCluster.start(directory, command, 1);
        var client = new KvClient(cluster.connect("m1"), TIMEOUT, RetryPolicy.NONE);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      cluster.awaitReady(TIMEOUT);
      List<Future<?>> clients = startClients(threads, client);
      try {
        Random random = new Random(SEED);
        for (int i = 0; i < KILLS; i++) {
          awaitWrites(random.nextInt(50, 300));
          cluster.kill("m1");
          cluster.start("m1");
          cluster.awaitReady(TIMEOUT);
        }
        awaitWrites(300);
      } finally {
        stopped.countDown();
      }
      for (Future<?> each : clients) {
        each.get();
      }
      var _ = list(client);
      NavigableMap<Long, String> journal = new TreeMap<>();
      for (KeyValue entry : client.range(KeyRange.prefix(JOURNAL)).getKvsList()) {
        journal.put(entry.getModRevision(), entry.getValue().toStringUtf8());
      }

      System.out.println(history.checkCalls(journal));
      history.checkWatches(journal);
      assertThat(history.watches).anyMatch(watch -> !watch.changes().isEmpty());
    }
  }

  private void awaitWrites(int count) throws InterruptedException {
    var _ = acknowledged.drainPermits();
    assertThat(acknowledged.tryAcquire(count, TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  private List<Future<?>> startClients(ExecutorService threads, KvClient client) {
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      Random random = new Random(SEED * WRITERS + i);
      steps.add(() -> write(client, random));
    }
    for (int i = 0; i < WATCHERS; i++) {
      steps.add(new Watcher(client));
    }
    steps.add(() -> {
      long revision = client.range(KeyRange.single(OBJECTS)).getHeader().getRevision();
      client.compact(CompactionRequest.newBuilder().setRevision(revision).build());
      pause();
    });
    return steps.stream().<Future<?>>map(step -> threads.submit(() -> repeat(step))).toList();
  }

  private boolean repeat(Step step) throws InterruptedException {
    while (stopped.getCount() > 0) {
      try {
        step.run();
      } catch (StatusRuntimeException _) {
        // The outcome is unknown, and the journal will show it.
        pause();
      }
    }
    return true;
  }

  private void pause() throws InterruptedException {
    var _ = stopped.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Map<String, Long> list(KvClient client) {
    long sentNanos = System.nanoTime();
    RangeResponse response = client.range(KeyRange.prefix(OBJECTS));
    Map<String, Long> versions =
        response.getKvsList().stream()
            .collect(Collectors.toMap(kv -> kv.getKey().toStringUtf8(), KeyValue::getModRevision));
    history.responses.add(
        new Response(
            sentNanos,
            System.nanoTime(),
            response.getHeader().getRevision(),
            new Result.Listed(versions)));
    return versions;
  }

  private void write(KvClient client, Random random) {
    String key = OBJECTS + random.nextInt(KEYS);
    long version = list(client).getOrDefault(key, 0L);
    Write write = new Write(Long.toHexString(random.nextLong()), key, version, System.nanoTime());
    history.writes.put(write.id(), write);
    RequestOp delete =
        RequestOp.newBuilder()
            .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)))
            .build();
    TxnResponse response =
        client.txn(
            TxnRequest.newBuilder()
                .addCompare(
                    EtcdMessages.equal(key, Compare.CompareTarget.MOD).setModRevision(version))
                .addSuccess(version == 0 ? EtcdMessages.putOp(key, write.id()) : delete)
                .addSuccess(EtcdMessages.putOp(JOURNAL + write.id(), write.id()))
                .build());
    Result result =
        response.getSucceeded() ? new Result.Applied(write) : new Result.Conflicted(write);
    history.responses.add(
        new Response(
            write.sentNanos(), System.nanoTime(), response.getHeader().getRevision(), result));
    acknowledged.release();
  }

  /** Resumes after a restart, and from the compacted revision if it has missed that. */
  private final class Watcher implements Step, WatchListener {
    private final KvClient client;
    private final Semaphore ended = new Semaphore(0);
    private volatile Watched current = new Watched(2, new ConcurrentLinkedQueue<>());
    private volatile Status end = Status.OK;

    Watcher(KvClient client) {
      this.client = client;
    }

    @Override
    public void run() throws InterruptedException {
      history.watches.add(current);
      var request = EtcdMessages.watchPrefix(OBJECTS, current.start()).build();
      try (var _ = KvWatch.start(client.channel(), request, this, RetryPolicy.DEFAULT)) {
        while (!ended.tryAcquire() && stopped.getCount() > 0) {
          pause();
        }
      }
      assertThat(end).isEqualTo(Status.OK);
    }

    @Override
    public void onEvents(List<Event> events, long revision) {
      events.forEach(event -> current.changes().add(EtcdMessages.change(event)));
    }

    @Override
    public void onCompacted(long compactRevision) {
      current = new Watched(compactRevision, new ConcurrentLinkedQueue<>());
      ended.release();
    }

    @Override
    public void onEnd(Status reason) {
      end = reason;
      ended.release();
    }
  }
}
