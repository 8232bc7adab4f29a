package kontiki.kvstore.cli.backup;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.backup.BackupException;
import kontiki.kvstore.api.backup.BackupWriter;
import kontiki.kvstore.api.backup.Base;
import kontiki.kvstore.api.backup.Position;
import kontiki.kvstore.api.pb.BackupAuth;
import kontiki.kvstore.api.pb.BackupRecord;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.ResponseHeader;
import org.jspecify.annotations.Nullable;

/**
 * Records the store's changes into the backup for the lifetime of a connection. Not thread-safe.
 */
final class Following {
  private static final long PATIENCE_MILLIS = 200;

  /** How often a progress notification is requested. */
  private static final long ASK_MILLIS = 1_000;

  /** How often a timestamp is recorded while the store is idle. */
  private static final long MARK_MILLIS = 10_000;

  /** The delay before retrying a failed snapshot. */
  private static final long SNAPSHOT_RETRY_MILLIS = 300_000;

  private final BackupWriter writer;
  private final Settings settings;
  private final Console console;
  private final InstantSource time;
  private final BooleanSupplier stopped;
  private final UserChanges users;
  private @Nullable BaseSnapshot coming;
  private boolean connected;
  private boolean renewed;
  private long nextSnapshotMillis;

  Following(
      BackupWriter writer,
      Settings settings,
      Console console,
      InstantSource time,
      BooleanSupplier stopped) {
    this.writer = writer;
    this.settings = settings;
    this.console = console;
    this.time = time;
    this.stopped = stopped;
    this.users = new UserChanges(writer.scratch(), time);
  }

  /** Returns whether any request to the store has succeeded. */
  boolean wasConnected() {
    return connected;
  }

  /** Records until stopped or, with {@code --once}, until the backup has caught up. */
  void run(Channel channel, long timeoutSeconds)
      throws IOException, StatusException, InterruptedException {
    try {
      while (!stopped.getAsBoolean()) {
        ResponseHeader store = header(channel, timeoutSeconds);
        connected = true;
        Position.Tip tip = writer.tip();
        if (tip == null) {
          begin(channel, store, true);
        } else if (writer.first().getClusterId() != store.getClusterId()
            || store.getRevision() < tip.revision()) {
          console.problem(
              "the store was replaced or restored: it is at revision "
                  + store.getRevision()
                  + ", and the backup is at revision "
                  + tip.revision()
                  + "; taking a new snapshot");
          begin(channel, store, false);
        }
        users.recordedIn(writer.base(), writer.timeMillis());
        if (follow(channel, store, new Leases(channel, timeoutSeconds), timeoutSeconds)) {
          return;
        }
      }
    } finally {
      abandonSnapshot();
      users.abandon();
    }
  }

  /**
   * Reads the header with a linearizable request, because a lagging member would look like a
   * restored store.
   */
  private static ResponseHeader header(Channel channel, long timeoutSeconds) {
    return KVGrpc.newBlockingStub(channel)
        .withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS)
        .range(RangeRequest.newBuilder().setKey(KeyRange.ZERO).setCountOnly(true).build())
        .getHeader();
  }

  private void begin(Channel channel, ResponseHeader store, boolean sameHistory)
      throws IOException, InterruptedException {
    abandonSnapshot();
    console.progress("taking a snapshot ...");
    BaseSnapshot snapshot = BaseSnapshot.start(channel, writer.newBase(), time);
    coming = snapshot;
    while (!snapshot.thread().join(Duration.ofMillis(PATIENCE_MILLIS))) {
      if (stopped.getAsBoolean()) {
        throw Status.CANCELLED
            .withDescription("stopped while taking a snapshot")
            .asRuntimeException();
      }
    }
    coming = null;
    adopt(snapshot, store, sameHistory);
  }

  private void adopt(BaseSnapshot snapshot, ResponseHeader store, boolean sameHistory)
      throws IOException {
    Base base = snapshot.result();
    writer.begin(base, store.getClusterId(), snapshot.askedMillis(), sameHistory);
    writer.keep(settings.keep());
    renewed = true;
    console.news("new snapshot at revision " + base.tip().revision());
  }

  /** Returns true when recording is finished, or false if it must continue from a new snapshot. */
  private boolean follow(Channel channel, ResponseHeader store, Leases leases, long timeoutSeconds)
      throws IOException, StatusException, InterruptedException {
    Position.Tip tip = tip();
    Overlap overlap = new Overlap(tip);
    StoreClock clock = new StoreClock(writer.timeMillis());
    long asked = 0;
    try (ChangeStream stream = new ChangeStream(channel, Math.max(1, tip.revision()))) {
      while (!stopped.getAsBoolean()) {
        if (time.millis() - asked >= ASK_MILLIS) {
          asked = time.millis();
          clock.asked(asked);
          stream.ask();
          users.ask(channel, timeoutSeconds);
        }
        switch (stream.next(PATIENCE_MILLIS)) {
          case ChangeStream.News.Changes(List<Event> events, boolean unfinished) -> {
            List<Event> fresh = overlap.withoutRecorded(events, unfinished);
            if (fresh == null) {
              console.problem(
                  "the store's revision "
                      + tip.revision()
                      + " differs from the backup, so the store was restored; taking a new"
                      + " snapshot");
              begin(channel, store, false);
              return false;
            }
            if (!fresh.isEmpty() && !record(fresh, unfinished, clock, leases)) {
              begin(channel, store, true);
              return false;
            }
          }
          case ChangeStream.News.Compacted(long oldest) -> {
            console.problem(
                "revisions %d to %d are missing: the store had compacted them before they were"
                        .formatted(tip().revision() + 1, oldest)
                    + " recorded; taking a new snapshot");
            begin(channel, store, true);
            return false;
          }
          case ChangeStream.News.Reached(long revision) -> clock.answered(revision);
          case ChangeStream.News.Quiet() -> {}
        }
        mark(clock, MARK_MILLIS);
        recordUsers(clock);
        renewSnapshot(channel, store);
        showProgress();
        boolean confirmed = overlap.isOver() || tip.fingerprint() == Position.Tip.NOTHING;
        if (settings.once()
            && confirmed
            && tip().revision() >= store.getRevision()
            && users.areRecorded()
            && coming == null) {
          break;
        }
      }
      mark(clock, 1);
      return true;
    }
  }

  private Position.Tip tip() {
    Position.Tip tip = writer.tip();
    if (tip == null) {
      throw new IllegalStateException("there is no snapshot");
    }
    return tip;
  }

  /** Appends the events. Returns false if there is a gap between the backup and the events. */
  private boolean record(List<Event> events, boolean unfinished, StoreClock clock, Leases leases)
      throws IOException {
    long since = clock.since(tip().revision());
    try {
      writer.append(
          BackupRecord.newBuilder()
              .addAllLeases(leases.of(events))
              .addAllEvents(events)
              .setUnfinished(unfinished)
              .setSinceMillis(since)
              .setTimeMillis(Math.max(since, time.millis()))
              .build());
      return true;
    } catch (BackupException gap) {
      console.problem(gap.getMessage() + "; taking a new snapshot");
      return false;
    }
  }

  private void recordUsers(StoreClock clock) throws IOException {
    BackupAuth changed = writer.isWhole() ? users.next() : null;
    if (changed != null) {
      long since = clock.since(tip().revision());
      writer.append(
          BackupRecord.newBuilder()
              .setSinceMillis(since)
              .setTimeMillis(since)
              .setAuth(changed)
              .build());
    }
  }

  /** Records a timestamp if the store has been idle for long enough. */
  private void mark(StoreClock clock, long enoughMillis) throws IOException {
    long since = clock.since(tip().revision());
    if (writer.isWhole() && since - writer.timeMillis() >= enoughMillis) {
      writer.append(BackupRecord.newBuilder().setSinceMillis(since).setTimeMillis(since).build());
    }
  }

  /** Starts a new snapshot when one is due, and switches to it once it is complete. */
  private void renewSnapshot(Channel channel, ResponseHeader store) throws IOException {
    long now = time.millis();
    BaseSnapshot snapshot = coming;
    if (snapshot == null) {
      boolean old =
          now - writer.first().getTimeMillis() >= settings.baseEvery().toMillis()
              || writer.bytes() >= settings.baseBytes();
      boolean enough = settings.once() && renewed;
      if (old && !enough && now >= nextSnapshotMillis) {
        coming = BaseSnapshot.start(channel, writer.newBase(), time);
      }
      return;
    }
    if (!snapshot.whole().isDone()) {
      return;
    }
    try {
      // Wait until the recorded changes reach the snapshot's revision, or there would be a gap.
      if (snapshot.result().tip().revision() <= tip().revision() && writer.isWhole()) {
        coming = null;
        adopt(snapshot, store, true);
      }
    } catch (IOException | StatusRuntimeException e) {
      coming = null;
      if (settings.once()) {
        throw e;
      }
      nextSnapshotMillis = now + SNAPSHOT_RETRY_MILLIS;
      console.problem(
          "snapshot failed; still recording changes, retrying in 5 minutes: " + e.getMessage());
    }
  }

  /** Cancels the pending snapshot, which must stop writing its file before another one starts. */
  private void abandonSnapshot() throws InterruptedException {
    BaseSnapshot snapshot = coming;
    if (snapshot != null) {
      coming = null;
      snapshot.abandon();
    }
  }

  private void showProgress() {
    console.progress(
        "revision %d, %,d bytes of changes since the snapshot at %s"
            .formatted(
                tip().revision(),
                writer.bytes(),
                Instant.ofEpochMilli(writer.first().getTimeMillis())));
  }
}
