package kontiki.bench.cost;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.MemberAddRequest;
import kontiki.kvstore.api.pb.MemberAddResponse;
import kontiki.kvstore.api.pb.MemberPromoteRequest;
import kontiki.kvstore.api.pb.MemberRemoveRequest;
import kontiki.kvstore.api.pb.MoveLeaderRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.SnapshotRequest;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchRequest;

/** The steps of {@link LargeDataBenchCommand}. The restored data is not checked. Single-use. */
final class LargeDataSteps implements AutoCloseable {
  private static final Duration STEP_TIMEOUT = Duration.ofHours(2);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);
  private static final Set<Status.Code> RETRIED =
      Set.of(
          Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.FAILED_PRECONDITION);
  private static final int VALUE_BYTES = 1_000;
  private static final int WRITERS = 4;
  private static final int PAGE_KEYS = 10_000;

  private final List<String> serverCommand;
  private final List<String> restoreCommand;
  private final Duration readTime;
  private final StepMeter meter;
  private final List<MeasuredServer> servers = new ArrayList<>();
  private boolean complete = true;

  LargeDataSteps(
      List<String> serverCommand, List<String> restoreCommand, Duration readTime, StepMeter meter) {
    this.serverCommand = new ArrayList<>(serverCommand);
    this.serverCommand.add("--quota-backend-bytes=" + (1L << 40));
    this.restoreCommand = restoreCommand;
    this.readTime = readTime;
    this.meter = meter;
  }

  /** Returns false if the list or the watch was cut short. */
  boolean run(int keys) throws IOException, InterruptedException {
    servers.add(new MeasuredServer("first", serverCommand));
    server().start();
    server().awaitReady();
    measure("load", () -> load(keys));
    measure("list", () -> list(keys));
    measure("watch", () -> watch(keys));
    server().stop();
    server().start();
    measure("restart", () -> awaitKeys(keys));
    measure("compact", this::compact);
    replaceMember(keys);
    Path snapshot = server().data().resolveSibling("snapshot.db");
    measure("snapshot", () -> save(snapshot));
    restore(snapshot);
    measure("delete", this::delete);
    return complete;
  }

  private MeasuredServer server() {
    return servers.getLast();
  }

  private CostClient client() {
    return server().client;
  }

  private void measure(String name, Callable<String> step)
      throws IOException, InterruptedException {
    meter.measure(name, server().handle(), server().data(), step);
  }

  /** Each transaction writes one key in each group, so the keys are not written in order. */
  private String load(int keys) {
    CostClient client = client();
    client.valueBytes = VALUE_BYTES;
    CostClient.concurrently(
        WRITERS,
        Math.ceilDiv(keys, CostClient.GROUPS),
        batch -> {
          var txn = TxnRequest.newBuilder();
          int first = batch * CostClient.GROUPS;
          for (int i = first; i < Math.min(keys, first + CostClient.GROUPS); i++) {
            txn.addSuccessBuilder().setRequestPut(client.put(CostClient.key(i), i));
          }
          client.kv().txn(txn.build());
        });
    return keys + " keys";
  }

  private String list(int keys) throws Exception {
    var request = all().setLimit(PAGE_KEYS).setRevision(client().revision());
    return read(
        keys,
        "keys",
        () -> {
          List<KeyValue> page = client().kv().range(request.build()).getKvsList();
          request.setKey(page.getLast().getKey().concat(ByteString.copyFrom(new byte[1])));
          return page.size();
        });
  }

  private String watch(int keys) throws Exception {
    KeyRange all = CostClient.ALL;
    var create = WatchCreateRequest.newBuilder().setKey(all.key()).setRangeEnd(all.end());
    create.setStartRevision(1).setFragment(true);
    client().watches.send(0, WatchRequest.newBuilder().setCreateRequest(create));
    try {
      return read(keys, "events", () -> client().watches.next().getEventsCount());
    } finally {
      client().watches.closeAll();
    }
  }

  /** A read that fails or takes too long is reported, and does not prevent the later steps. */
  private String read(int wanted, String unit, Callable<Integer> nextCount) throws Exception {
    long startNanos = System.nanoTime();
    long count = 0;
    String problem = "--read-time has passed";
    try {
      while (count < wanted && System.nanoTime() - startNanos < readTime.toNanos()) {
        count += nextCount.call();
      }
    } catch (StatusRuntimeException | IllegalStateException e) {
      problem = String.valueOf(e.getMessage());
    }
    complete &= count == wanted;
    return count + " " + unit + (count == wanted ? "" : " of " + wanted + ": " + problem);
  }

  private String compact() {
    long revision = client().revision();
    withStepTimeout(client().kv())
        .compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
    return "revision " + revision;
  }

  /** Adds a learner, and removes the first member once the learner has all keys and leads. */
  private void replaceMember(int keys) throws IOException, InterruptedException {
    MeasuredServer old = server();
    servers.add(new MeasuredServer("second", serverCommand));
    var add = MemberAddRequest.newBuilder().addPeerURLs(server().peerUrl).setIsLearner(true);
    MemberAddResponse added = old.client.cluster().memberAdd(add.build());
    long id = added.getMember().getID();
    server().join(old);
    measure(
        "replace",
        () -> {
          String result = awaitKeys(keys);
          var promote = MemberPromoteRequest.newBuilder().setID(id).build();
          retry(() -> old.client.cluster().memberPromote(promote).hasHeader());
          old.client
              .maintenance()
              .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
          var remove =
              MemberRemoveRequest.newBuilder().setID(added.getHeader().getMemberId()).build();
          retry(() -> client().cluster().memberRemove(remove).hasHeader());
          return result;
        });
    servers.removeFirst().close();
  }

  private String save(Path snapshot) throws IOException {
    try (OutputStream file = Files.newOutputStream(snapshot)) {
      var blobs =
          withStepTimeout(client().maintenance()).snapshot(SnapshotRequest.getDefaultInstance());
      while (blobs.hasNext()) {
        blobs.next().getBlob().writeTo(file);
      }
    }
    return "a file of " + (Files.size(snapshot) >> 20) + " MiB";
  }

  private void restore(Path snapshot) throws IOException, InterruptedException {
    Path restored = snapshot.resolveSibling("restored");
    Path log = snapshot.resolveSibling("restore.log");
    var arguments = new ArrayList<>(restoreCommand);
    arguments.addAll(List.of("snapshot", "restore", snapshot.toString(), "--data-dir=" + restored));
    Process process =
        new ProcessBuilder(arguments)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      meter.measure(
          "restore",
          process.toHandle(),
          restored,
          () -> {
            if (!process.waitFor(STEP_TIMEOUT) || process.exitValue() != 0) {
              throw new IOException(Files.readString(log, StandardCharsets.ISO_8859_1));
            }
            return "exit code 0";
          });
    } finally {
      process.destroyForcibly().onExit().join();
    }
    DurableFiles.deleteTree(restored);
    Files.delete(snapshot);
  }

  private String delete() throws InterruptedException {
    var request =
        DeleteRangeRequest.newBuilder()
            .setKey(CostClient.ALL.key())
            .setRangeEnd(CostClient.ALL.end());
    String response;
    try {
      response =
          withStepTimeout(client().kv()).deleteRange(request.build()).getDeleted() + " deleted";
    } catch (StatusRuntimeException e) {
      response = e.getMessage();
    }
    return response + ", then " + awaitKeys(0);
  }

  private String awaitKeys(int keys) throws InterruptedException {
    var count = all().setCountOnly(true).setSerializable(true).build();
    retry(() -> client().kv().range(count).getCount() == keys);
    return keys + " keys";
  }

  private static RangeRequest.Builder all() {
    return RangeRequest.newBuilder().setKey(CostClient.ALL.key()).setRangeEnd(CostClient.ALL.end());
  }

  private static <S extends AbstractStub<S>> S withStepTimeout(S stub) {
    return stub.withDeadlineAfter(STEP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Repeats a request until it returns true, also while the member is starting or busy. */
  private void retry(BooleanSupplier request) throws InterruptedException {
    long startNanos = System.nanoTime();
    String problem = "the response is not the expected one";
    do {
      try {
        if (request.getAsBoolean()) {
          return;
        }
      } catch (StatusRuntimeException e) {
        if (!RETRIED.contains(e.getStatus().getCode())) {
          throw e;
        }
        problem = e.getMessage();
      }
    } while (!server().hasExitedAfter(RETRY_DELAY)
        && System.nanoTime() - startNanos < STEP_TIMEOUT.toNanos());
    throw new IllegalStateException("the server has exited or the step timed out: " + problem);
  }

  @Override
  public void close() throws IOException {
    for (MeasuredServer server : servers) {
      server.close();
    }
  }
}
