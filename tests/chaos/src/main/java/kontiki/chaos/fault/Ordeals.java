package kontiki.chaos.fault;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kontiki.chaos.cluster.Cluster;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.DefragmentRequest;
import kontiki.kvstore.api.pb.MoveLeaderRequest;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.StatusResponse;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.server.failpoint.Failpoint;

/**
 * Injects faults that a member must handle on its own, and verifies the result directly, because
 * clients would not notice a failure while the other members serve them. Not thread-safe.
 */
final class Ordeals {
  /** Generous, to allow for a busy host. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final int RETRY_MILLIS = 200;

  /** About twenty of these values fill a log segment. */
  private static final ByteString LARGE = ByteString.copyFrom(new byte[900_000]);

  private static final int LOAD_MILLIS = 50;
  private static final int DEFRAGMENTATIONS = 10;

  /**
   * Makes a snapshot transfer take longer than the others need to fill a log segment. Only the
   * first chunks are delayed, because a large snapshot has hundreds.
   */
  private static final String SLOW_SENDING = Failpoint.SNAP_DURING_SEND.label() + "=40*sleep(500)";

  /**
   * A member that fetches one snapshot after another lags further than one that follows the log.
   */
  private static final long ON_THEIR_WAY = 10;

  private static final long LEADS_NANOS = TimeUnit.SECONDS.toNanos(4);

  private final Cluster cluster;
  private final Consumer<String> note;
  private long movedNanos;

  Ordeals(Cluster cluster, Consumer<String> note) {
    this.cluster = cluster;
    this.note = note;
  }

  /** Makes applying an entry fail. The member must exit, because it could never apply another. */
  void panicked(String member, FaultSchedule.Step step) throws IOException, InterruptedException {
    note.accept(step.kind().flag() + " " + member);
    cluster.failAt(member, Failpoint.BEFORE_COMMIT.label() + "=panic");
    until(
        member + " did not exit after failing to apply an entry", () -> !cluster.isRunning(member));
    cluster.failAt(member, "");
    step.hold();
    note.accept("start " + member);
    cluster.start(member);
  }

  /**
   * Pauses the member until the others have truncated their logs past its last entry. It must then
   * fetch a snapshot, which is sent slowly, and catch up while the others write more than a log
   * holds and keep transferring leadership.
   */
  void outrun(String member, FaultSchedule.Step step) throws IOException, InterruptedException {
    var others = cluster.members().stream().filter(each -> !each.equals(member)).toList();
    note.accept(step.kind().flag() + " " + member);
    cluster.pause(member);
    try {
      write(others);
      long end = committed(others);
      until(
          "the other members did not truncate their logs",
          () -> {
            write(others);
            return begin(others) > end;
          });
      failAt(others, SLOW_SENDING);
    } finally {
      cluster.resume(member);
    }
    movedNanos = System.nanoTime();
    try {
      until(
          member + " did not catch up",
          () -> {
            write(others);
            moveLead(others);
            return keepsUp(member, others);
          });
    } finally {
      failAt(others, "");
    }
    note.accept("resume " + member);
  }

  /** Defragments a member repeatedly while writes continue. The member must survive. */
  void defragmented(String member, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    note.accept(step.kind().flag() + " " + member);
    for (int i = 0; i < DEFRAGMENTATIONS; i++) {
      var unused =
          asked(
              member,
              client -> client.maintenance().defragment(DefragmentRequest.getDefaultInstance()));
    }
    note.accept("defragmented " + member);
  }

  private void moveLead(List<String> members) throws IOException, InterruptedException {
    if (System.nanoTime() - movedNanos < LEADS_NANOS) {
      return;
    }
    movedNanos = System.nanoTime();
    Map<Long, String> byId = new TreeMap<>();
    long leader = 0;
    for (String member : members) {
      StatusResponse status = status(member);
      byId.put(status.getHeader().getMemberId(), member);
      leader = status.getLeader();
    }
    String leads = byId.remove(leader);
    if (leads == null) {
      return;
    }
    var request = MoveLeaderRequest.newBuilder().setTargetID(byId.keySet().iterator().next());
    try (var client = new KvClient(cluster.connect(leads), CALL_TIMEOUT, RetryPolicy.NONE)) {
      var unused = client.maintenance().moveLeader(request.build());
    } catch (StatusRuntimeException e) {
      note.accept(leads + " goes on leading: " + e.getStatus().getDescription());
    }
  }

  private interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  private void until(String complaint, Condition condition)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.holds()) {
      if (System.nanoTime() > end) {
        throw new MisconductException(complaint + " (waited " + PATIENCE.toSeconds() + " s)");
      }
      TimeUnit.MILLISECONDS.sleep(LOAD_MILLIS);
    }
  }

  private void failAt(List<String> members, String failpoints) throws IOException {
    for (String member : members) {
      cluster.failAt(member, failpoints);
    }
  }

  /** Returns the lowest index that is still in any of the members' logs. */
  private long begin(List<String> members) throws IOException {
    long begin = Long.MAX_VALUE;
    for (String member : members) {
      begin = Math.min(begin, cluster.firstLogEntry(member));
    }
    return begin;
  }

  private long committed(List<String> members) throws IOException, InterruptedException {
    long committed = 0;
    for (String member : members) {
      committed = Math.max(committed, status(member).getRaftIndex());
    }
    return committed;
  }

  private boolean keepsUp(String member, List<String> others)
      throws IOException, InterruptedException {
    long behind = committed(others) - status(member).getRaftAppliedIndex();
    return behind <= ON_THEIR_WAY;
  }

  private StatusResponse status(String member) throws IOException, InterruptedException {
    return asked(member, KvClient::status);
  }

  /** Grows the log without changing the data: the comparison always fails. */
  private void write(List<String> members) throws IOException, InterruptedException {
    ByteString key = ByteString.copyFromUtf8("outrun");
    var request =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setKey(key)
                    .setVersion(Long.MAX_VALUE))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(LARGE)))
            .build();
    var unused = asked(members.getFirst(), client -> client.txn(request));
  }

  private interface Question<T> {
    T ask(KvClient client);
  }

  private <T> T asked(String member, Question<T> question)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    try (var client = new KvClient(cluster.connect(member), CALL_TIMEOUT, RetryPolicy.NONE)) {
      while (true) {
        try {
          return question.ask(client);
        } catch (StatusRuntimeException e) {
          if (!cluster.isRunning(member)) {
            throw new MisconductException(member + " exited unexpectedly");
          }
          if (System.nanoTime() > end) {
            throw new MisconductException(member + " is not responding: " + e.getMessage());
          }
          TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
      }
    }
  }
}
