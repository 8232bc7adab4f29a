package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.WatchCancelRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchGrpc;
import kontiki.kvstore.api.pb.WatchProgressRequest;
import kontiki.kvstore.api.pb.WatchRequest;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.server.watch.WatchLimits;
import kontiki.pki.transport.HttpsClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests watches from the client's side, on a single member with small buffers. */
class WatchTest {
  private static final WatchLimits SMALL =
      new WatchLimits(50, 64 << 10, 256 << 10, 16 << 10, 32 << 10, Duration.ofMinutes(10));

  @TempDir static Path directory;
  private static TestCluster cluster;
  private static int prefixes;

  private final String prefix = "p" + ++prefixes + "/";
  private KvClient client;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    cluster = new TestCluster(directory, 1).with(SMALL);
    cluster.startAll();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void connect() {
    client = cluster.client(1);
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  @Test
  void rejectsInvalidWatchesLikeEtcd() throws InterruptedException {
    WatchClient stream = new WatchClient(true);
    stream.create(create().setStartRevision(-1));
    assertThat(stream.next().getCancelReason()).isEqualTo(EtcdError.COMPACTED.message());
    stream.create(WatchCreateRequest.newBuilder().setKey(bytes("b")).setRangeEnd(bytes("a")));
    WatchResponse empty = stream.next();
    assertThat(empty.getCancelReason()).isEqualTo("mvcc: watcher range is empty");
    assertThat(empty.getWatchId()).isEqualTo(-1);
    assertThat(empty.getCreated() && empty.getCanceled()).isTrue();
    stream.create(create().setWatchId(7));
    assertThat(stream.next().getWatchId()).isEqualTo(7);
    stream.create(create().setWatchId(7));
    assertThat(stream.next().getCancelReason())
        .isEqualTo("mvcc: duplicate watch ID provided on the WatchStream");
    stream.create(create());
    assertThat(stream.next().getWatchId()).isZero();
    stream.cancel(99);
    stream.cancel(7);
    WatchResponse canceled = stream.next();
    assertThat(canceled.getCanceled()).isTrue();
    assertThat(canceled.getWatchId()).isEqualTo(7);
  }

  @Test
  void deliversHistoryThenLiveEventsWithoutGapsOrDuplicates() throws InterruptedException {
    long first = put("a", "1");
    put("b", "2");
    delete("a");
    WatchClient stream = new WatchClient(true);
    stream.create(create().setStartRevision(first).setPrevKv(true));
    assertThat(stream.next().getCreated()).isTrue();
    put("c", "3");
    List<Event> events = stream.events(4);
    assertThat(events)
        .extracting(e -> e.getType() + e.getKv().getKey().toStringUtf8().substring(prefix.length()))
        .containsExactly("PUTa", "PUTb", "DELETEa", "PUTc");
    assertThat(events.get(0).hasPrevKv()).isFalse();
    assertThat(events.get(2).getPrevKv().getValue().toStringUtf8()).isEqualTo("1");
  }

  /** There are no watchers between rounds, while the writes continue. */
  @Test
  void firstWatcherMissesNoEvents() throws Exception {
    AtomicLong written = new AtomicLong(put("n", "first"));
    AtomicBoolean enough = new AtomicBoolean();
    try (ExecutorService writer = Executors.newSingleThreadExecutor()) {
      Future<?> writes =
          writer.submit(() -> {
            while (!enough.get()) {
              written.set(put("n", "next"));
            }
          });
      try {
        for (int round = 0; round < 100; round++) {
          long from = written.get() + round % 3;
          WatchClient stream = new WatchClient(true);
          stream.create(create().setStartRevision(from));
          assertThat(stream.next().getCreated()).isTrue();
          assertThat(stream.events(3))
              .extracting(event -> event.getKv().getModRevision())
              .startsWith(from, from + 1, from + 2);
          stream.end();
        }
      } finally {
        enough.set(true);
      }
      writes.get();
    }
  }

  @Test
  void honorsFiltersAndFutureStartRevision() throws InterruptedException {
    long now = put("a", "1");
    WatchClient stream = new WatchClient(true);
    stream.create(create().addFilters(WatchCreateRequest.FilterType.NOPUT));
    stream.next();
    WatchClient later = new WatchClient(true);
    later.create(create().setStartRevision(now + 3));
    later.next();
    put("b", "2");
    delete("b");
    put("c", "3");
    assertThat(stream.events(1).getFirst().getType()).isEqualTo(Event.EventType.DELETE);
    assertThat(later.events(1).getFirst().getKv().getModRevision()).isEqualTo(now + 3);
  }

  /** The deletion is larger than the member's in-memory event buffer. */
  @Test
  void largeDeleteIncludesAllPreviousValues() throws InterruptedException {
    int values = 20;
    for (int i = 0; i < values; i++) {
      put("large/" + i, "x".repeat(1 << 20));
    }
    WatchClient stream = new WatchClient(true);
    stream.create(create().setPrevKv(true).setFragment(true));
    assertThat(stream.next().getCreated()).isTrue();
    KeyRange large = KeyRange.prefix(prefix + "large/");
    client.delete(
        DeleteRangeRequest.newBuilder().setKey(large.key()).setRangeEnd(large.end()).build());
    assertThat(stream.events(values))
        .allMatch(event -> event.getType() == Event.EventType.DELETE)
        .allMatch(event -> event.getPrevKv().getValue().size() == 1 << 20);
  }

  @Test
  void reportsCompactedStartRevisionAfterCreated() throws InterruptedException {
    long first = put("a", "1");
    long second = put("a", "2");
    put("a", "3");
    client.compact(CompactionRequest.newBuilder().setRevision(second).setPhysical(true).build());
    WatchClient stream = new WatchClient(true);
    stream.create(create().setStartRevision(first));
    assertThat(stream.next().getCreated()).isTrue();
    WatchResponse compacted = stream.next();
    assertThat(compacted.getCanceled()).isTrue();
    assertThat(compacted.getCompactRevision()).isEqualTo(second);
    assertThat(compacted.getHeader().getRevision()).isZero();
    stream.create(create().setStartRevision(second));
    stream.next();
    assertThat(stream.events(2))
        .extracting(e -> e.getKv().getModRevision())
        .containsExactly(second, second + 1);
  }

  @Test
  void sendsTransactionAsOneResponseOrFragments() throws InterruptedException {
    WatchClient whole = new WatchClient(true);
    whole.create(create());
    whole.next();
    WatchClient pieces = new WatchClient(true);
    pieces.create(create().setFragment(true));
    pieces.next();
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < 50; i++) {
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(request("t" + i, "x".repeat(2000))));
    }
    client.txn(txn.build());
    assertThat(whole.next().getEventsCount()).isEqualTo(50);
    WatchResponse piece = pieces.next();
    assertThat(piece.getFragment()).isTrue();
    int events = piece.getEventsCount();
    while (piece.getFragment()) {
      piece = pieces.next();
      events += piece.getEventsCount();
    }
    assertThat(events).isEqualTo(50);
  }

  @Test
  void respondsToProgressRequestAfterAllEvents() throws InterruptedException {
    long revision = put("a", "1");
    WatchClient stream = new WatchClient(true);
    stream.create(create().setStartRevision(revision));
    stream.next();
    stream.progress();
    assertThat(stream.next().getEventsCount()).isEqualTo(1);
    WatchResponse progress = stream.next();
    assertThat(progress.getWatchId()).isEqualTo(-1);
    assertThat(progress.getEventsCount()).isZero();
    assertThat(progress.getHeader().getRevision()).isGreaterThanOrEqualTo(revision);
  }

  /** A client that trusted such a notification would resume before the revision it asked for. */
  @Test
  void sendsNoProgressForFutureRevision() throws InterruptedException {
    long now = put("a", "1");
    WatchClient stream = new WatchClient(true);
    stream.create(create().setStartRevision(now + 100));
    assertThat(stream.next().getCreated()).isTrue();
    stream.progress();
    stream.cancel(0);
    assertThat(stream.next().getCanceled())
        .as("the response that follows the creation response")
        .isTrue();
  }

  @Test
  @Timeout(60)
  void watchContinuesAfterClientHalfCloses() throws Exception {
    WatchClient stream = new WatchClient(true);
    stream.create(create());
    stream.halfClose();
    assertThat(stream.next().getCreated()).isTrue();
    long revision = put("a", "1");
    assertThat(stream.events(1).getFirst().getKv().getModRevision()).isEqualTo(revision);
    stream.end();
    try (HttpsClient http = HttpsClient.createHttp1(cluster.clientIdentity())) {
      HttpRequest metrics = HttpRequest.newBuilder(cluster.endpoint(1).resolve("/metrics")).build();
      String output = "";
      while (!output.contains("\netcd_debugging_mvcc_watch_stream_total 0\n")) {
        output = http.send(metrics, BodyHandlers.ofString()).body();
      }
    }
  }

  @Test
  @Tag("long")
  void slowWatcherLosesNoEventsAndBlocksNoOthers() throws InterruptedException {
    WatchClient slow = new WatchClient(false);
    slow.create(create());
    slow.request(1);
    assertThat(slow.next().getCreated()).isTrue();
    WatchClient fast = new WatchClient(true);
    fast.create(create());
    fast.next();
    List<Long> revisions = new ArrayList<>();
    for (int i = 0; i < 1500; i++) {
      revisions.add(put("k" + i % 7, "x".repeat(1000)));
    }
    assertThat(fast.events(1500)).extracting(e -> e.getKv().getModRevision()).isEqualTo(revisions);
    slow.request(Integer.MAX_VALUE);
    assertThat(slow.events(1500)).extracting(e -> e.getKv().getModRevision()).isEqualTo(revisions);
  }

  private WatchCreateRequest.Builder create() {
    KeyRange range = KeyRange.prefix(prefix);
    return WatchCreateRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end());
  }

  private long put(String key, String value) {
    return client.put(request(key, value)).getHeader().getRevision();
  }

  private void delete(String key) {
    client.delete(DeleteRangeRequest.newBuilder().setKey(bytes(prefix + key)).build());
  }

  private PutRequest request(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(prefix + key)).setValue(bytes(value)).build();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** A watch stream whose responses are queued. */
  private final class WatchClient implements ClientResponseObserver<WatchRequest, WatchResponse> {
    private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    private final boolean eager;
    private final StreamObserver<WatchRequest> requests;
    private ClientCallStreamObserver<WatchRequest> control;

    WatchClient(boolean eager) {
      this.eager = eager;
      this.requests = WatchGrpc.newStub(client.channel()).watch(this);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
      control = stream;
      if (!eager) {
        stream.disableAutoRequestWithInitial(0);
      }
    }

    void request(int count) {
      control.request(count);
    }

    void create(WatchCreateRequest.Builder create) {
      requests.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    }

    void cancel(long id) {
      requests.onNext(
          WatchRequest.newBuilder()
              .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
              .build());
    }

    void progress() {
      requests.onNext(
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build());
    }

    void halfClose() {
      requests.onCompleted();
    }

    void end() {
      control.cancel("enough", null);
    }

    WatchResponse next() throws InterruptedException {
      WatchResponse response = responses.poll(60, TimeUnit.SECONDS);
      assertThat(response).isNotNull();
      return response;
    }

    List<Event> events(int count) throws InterruptedException {
      List<Event> events = new ArrayList<>();
      while (events.size() < count) {
        events.addAll(next().getEventsList());
      }
      return events;
    }

    @Override
    public void onNext(WatchResponse response) {
      responses.add(response);
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }
}
