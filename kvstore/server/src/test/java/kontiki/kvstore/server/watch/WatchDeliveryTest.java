package kontiki.kvstore.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest.FilterType;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.simulation.SimulatedProcess;
import kontiki.kvstore.server.simulation.SimulationClock;
import kontiki.kvstore.server.simulation.SingleThreadEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With tiny limits, the deletion of a few keys takes the paths of a very large revision. */
class WatchDeliveryTest {
  private static final HeaderIds IDS = new HeaderIds(1, 2);
  private static final WatchLimits TINY =
      new WatchLimits(50, 600, 1_500, 800, 300, Duration.ofMinutes(10));

  private final SimulationClock clock = new SimulationClock(1);
  private final SingleThreadEngine engine = new SingleThreadEngine();
  private final MvccStore store = new MvccStore(engine, IDS);
  private long index;

  /** Merges fragments as etcd's Go client does, and checks what that client relies on. */
  private static final class Client implements WatchSink {
    final Map<Long, WatchCreateRequest> requests = new HashMap<>();
    final Map<Long, List<Event>> events = new HashMap<>();
    final Set<Long> canceled = new HashSet<>();
    final Map<Long, Long> tooLargeAt = new HashMap<>();
    final List<Event> fragments = new ArrayList<>();
    ServerWatchStream stream;
    long fragmentsOf;
    int credit;
    int fragmentCount;
    int largestResponse;

    @Override
    public boolean ready() {
      return credit > 0;
    }

    @Override
    public void send(MessageLite message) {
      credit--;
      WatchResponse response = parse(message);
      long id = response.getWatchId();
      largestResponse = Math.max(largestResponse, message.getSerializedSize());
      assertThat(canceled).doesNotContain(id);
      assertThat(fragments.isEmpty() || id == fragmentsOf).as("fragments in a row").isTrue();
      fragments.addAll(response.getEventsList());
      fragmentsOf = id;
      if (response.getFragment()) {
        assertThat(requests.get(id).getFragment()).as("fragments were requested").isTrue();
        fragmentCount++;
        return;
      }
      List<Event> received = events.computeIfAbsent(id, _ -> new ArrayList<>());
      if (response.getCanceled()) {
        canceled.add(id);
        tooLargeAt.put(id, response.getCompactRevision() - 1);
      } else if (!response.getCreated()) {
        assertThat(response.getEventsList()).as("looks like progress").isNotEmpty();
        if (!received.isEmpty()) {
          assertThat(fragments.getFirst().getKv().getModRevision())
              .as("whole revisions")
              .isGreaterThan(received.getLast().getKv().getModRevision());
        }
        received.addAll(fragments);
      }
      fragments.clear();
    }

    @Override
    public void end(Status status) {
      throw new AssertionError(status);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void slowClientsReceiveEachEventOnceAndInOrder(long seed) {
    Random random = new Random(seed);
    WatchHub hub = start(TINY);
    List<Client> clients = List.of(open(hub), open(hub), open(hub));
    for (int step = 1; step <= 600; step++) {
      Client client = clients.get(random.nextInt(clients.size()));
      switch (random.nextInt(12)) {
        case 0 -> create(hub, client, request(random).setWatchId(step).build());
        case 1 ->
            client.requests.keySet().stream()
                .filter(_ -> random.nextInt(8) == 0)
                .forEach(id -> hub.cancel(client.stream, id));
        case 2 -> apply(hub, List.of(delete(range(random))));
        case 3, 4 -> apply(hub, random.ints(20, 0, 100).mapToObj(key -> put(key, 30)).toList());
        default -> receive(hub, client, random.nextInt(30));
      }
      clock.advance(random.nextInt(2));
    }
    clients.forEach(client -> receive(hub, client, Integer.MAX_VALUE));
    clock.advance(1_000);
    assertThat(hub.slowWatcherCount()).isZero();
    for (Client client : clients) {
      client.requests.forEach((id, request) -> {
        List<Event> expected = expected(request);
        List<Event> received = client.events.get(id);
        assertThat(received)
            .isEqualTo(
                client.canceled.contains(id) ? expected.subList(0, received.size()) : expected);
      });
      assertThat(client.largestResponse).isLessThan(2_500);
    }
    assertThat(clients.stream().mapToInt(client -> client.fragmentCount).sum()).isPositive();
  }

  @Test
  void revisionThatCannotBeSentWholeCancelsOnlyWatchersWithoutFragments() {
    WatchHub hub = start(TINY);
    apply(hub, IntStream.range(0, 100).mapToObj(key -> put(key, 1)).toList());
    Client client = open(hub);
    receive(hub, client, Integer.MAX_VALUE);
    create(hub, client, all(1).build());
    create(hub, client, all(2).setFragment(true).build());
    clock.advance(100);
    apply(hub, List.of(put(0, 1), delete(KeyRange.all())));
    clock.advance(1_000);
    assertThat(client.events.get(1L)).as("the put before the deletion").hasSize(1);
    assertThat(client.tooLargeAt).isEqualTo(Map.of(1L, store.state().revision()));
    assertThat(client.events.get(2L)).hasSize(101);
  }

  @ParameterizedTest
  @CsvSource({"1000, false", "11000, true"})
  void watcherWaitsForTheMemoryThatASlowClientHolds(int stalledMillis, boolean isCanceled) {
    WatchHub hub = start(TINY);
    Client slow = open(hub);
    Client fast = open(hub);
    receive(hub, fast, Integer.MAX_VALUE);
    create(hub, slow, all(1).build());
    clock.advance(100);
    apply(hub, List.of(put(0, 1_000)));
    clock.advance(100);
    create(hub, fast, all(1).setStartRevision(store.state().revision()).build());
    clock.advance(stalledMillis);
    assertThat(fast.events.get(1L)).isEmpty();
    receive(hub, slow, Integer.MAX_VALUE);
    clock.advance(1_000);
    assertThat(fast.canceled.contains(1L)).isEqualTo(isCanceled);
    assertThat(fast.events.get(1L)).hasSize(isCanceled ? 0 : 1);
  }

  private static WatchCreateRequest.Builder all(long id) {
    KeyRange all = KeyRange.all();
    return WatchCreateRequest.newBuilder().setWatchId(id).setKey(all.key()).setRangeEnd(all.end());
  }

  @ParameterizedTest
  @CsvSource({"0, 15000", "1, 35000"})
  void watchersThatArriveInABurstShareReadsOfTheHistory(int millisApart, long maxSteps) {
    WatchHub hub = start(WatchLimits.DEFAULT);
    for (int round = 0; round < 10; round++) {
      apply(hub, new Random(round).ints(500, 0, 100).mapToObj(key -> put(key, 10)).toList());
    }
    Client client = open(hub);
    receive(hub, client, Integer.MAX_VALUE);
    long stepsBefore = engine.cursorSteps();
    for (int key = 0; key < 100; key++) {
      var request = WatchCreateRequest.newBuilder().setKey(key(key)).setStartRevision(1 + key);
      create(hub, client, request.setWatchId(1 + key).build());
      clock.advance(millisApart);
    }
    clock.advance(1_000);
    assertThat(engine.cursorSteps() - stepsBefore).isBetween(5_000L, maxSteps);
    client.requests.forEach(
        (id, request) -> assertThat(client.events.get(id)).isEqualTo(expected(request)));
  }

  private WatchHub start(WatchLimits limits) {
    WatchHub hub = new WatchHub(limits, IDS, () -> store, new SimulatedProcess(clock));
    store.readPreviousValuesIf(hub::needsPreviousValues);
    hub.start();
    return hub;
  }

  private static Client open(WatchHub hub) {
    Client client = new Client();
    client.stream = hub.open(client);
    return client;
  }

  private static void create(WatchHub hub, Client client, WatchCreateRequest request) {
    client.requests.put(request.getWatchId(), request);
    hub.create(client.stream, request);
  }

  private static void receive(WatchHub hub, Client client, int responses) {
    client.credit = responses;
    hub.ready(client.stream);
  }

  private WatchCreateRequest.Builder request(Random random) {
    KeyRange range = range(random);
    var request =
        WatchCreateRequest.newBuilder()
            .setKey(range.key())
            .setRangeEnd(range.end())
            .setStartRevision(Math.max(1, store.state().revision() + 3 - random.nextInt(60)))
            .setPrevKv(random.nextBoolean())
            .setFragment(random.nextBoolean());
    return random.nextInt(4) == 0 ? request.addFiltersValue(random.nextInt(2)) : request;
  }

  private static KeyRange range(Random random) {
    int start = random.nextInt(100);
    return switch (random.nextInt(3)) {
      case 0 -> KeyRange.single(key(start));
      case 1 -> KeyRange.all();
      default -> new KeyRange(key(start), key(start + 1 + random.nextInt(60)));
    };
  }

  private List<Event> expected(WatchCreateRequest request) {
    KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
    List<Event> events = new ArrayList<>();
    try (StoreView view = store.view()) {
      view.changesFrom(
          request.getStartRevision(),
          change -> {
            FilterType filter = change.isDelete() ? FilterType.NODELETE : FilterType.NOPUT;
            if (range.contains(change.key()) && !request.getFiltersList().contains(filter)) {
              events.add(parseEvent(change.event(request.getPrevKv())));
            }
            return true;
          });
    }
    return events;
  }

  private void apply(WatchHub hub, List<Command> commands) {
    hub.applied(store.apply(index++, 1, new Entry(new Entry.Origin(1, 1, 1), 0, commands), false));
  }

  private static Command put(int key, int valueBytes) {
    ByteString value = ByteString.copyFrom(new byte[valueBytes]);
    return new Command.Put(PutRequest.newBuilder().setKey(key(key)).setValue(value).build());
  }

  private static Command delete(KeyRange range) {
    return new Command.DeleteRange(
        DeleteRangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end()).build());
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("k%03d".formatted(number));
  }

  private static WatchResponse parse(MessageLite message) {
    try {
      return WatchResponse.parseFrom(message.toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private static Event parseEvent(ByteString event) {
    try {
      return Event.parseFrom(event);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }
}
