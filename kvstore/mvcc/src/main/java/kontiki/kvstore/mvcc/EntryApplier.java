package kontiki.kvstore.mvcc;

import com.google.protobuf.MessageLite;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.AlarmResponse;
import kontiki.kvstore.api.pb.AlarmType;
import kontiki.kvstore.api.pb.CompactionResponse;
import kontiki.kvstore.api.pb.DeleteRangeResponse;
import kontiki.kvstore.api.pb.LeaseGrantResponse;
import kontiki.kvstore.api.pb.LeaseRevokeResponse;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;

/**
 * Applies the commands of one entry, in order, to its {@link PendingWrites}. Each command is
 * atomic. Single-use and not thread-safe.
 */
final class EntryApplier {
  private final PendingWrites pending;
  private final WriteSet writes;
  private final OverlayView view;
  private final StoreContext context;
  private final HeaderIds ids;
  private final long term;
  private final boolean buildResponses;
  private final EntryChanges changes;
  private final ResponseValues responses;
  private final List<Applied.LeaseChange> leases = new ArrayList<>();
  private final Operations.Counter operations = new Operations.Counter();
  private final AuthApplier auth;
  private final long index;
  private StoreState state;
  private List<AlarmMember> alarms;

  /**
   * @param buildResponses false if no client of this member is waiting, so responses need not be
   *     built
   */
  EntryApplier(
      StoreView before, PendingWrites pending, long index, long term, boolean buildResponses) {
    this.pending = pending;
    this.writes = pending.writes();
    this.view = pending.view();
    this.context = before.context();
    this.state = before.state();
    this.auth = new AuthApplier(before.auth(), writes, index);
    this.alarms = before.alarms();
    this.index = index;
    this.ids = context.ids();
    this.term = term;
    this.buildResponses = buildResponses;
    this.changes = new EntryChanges(context.limits().changeBytes());
    // The member that proposed a command has reserved the memory for its response.
    this.responses = new ResponseValues(view, buildResponses ? _ -> {} : null);
  }

  /** Returns the alarms that are active after the entry. */
  List<AlarmMember> alarms() {
    return alarms;
  }

  AuthState auth() {
    return auth.state();
  }

  /**
   * @param withPrevious whether the changes need their previous values
   */
  Applied run(Entry entry, boolean withPrevious) {
    List<Outcome> outcomes = new ArrayList<>(entry.commands().size());
    for (Command command : entry.commands()) {
      responses.begin(Long.MAX_VALUE);
      outcomes.add(run(command, Identity.NOBODY));
    }
    state = state.applied(index, term, entry.timeMillis());
    writes.put(Table.META, StoreState.KEY, state.encode());
    List<Change> kept = changes.finish(view, withPrevious);
    return new Applied(
        state, outcomes, kept, changes.isComplete(), leases, auth.tokens(), operations.sum());
  }

  private Outcome run(Command command, Identity caller) {
    try {
      return switch (command) {
        case Command.Put put -> put(put, caller);
        case Command.DeleteRange delete -> delete(delete, caller);
        case Command.Txn txn -> txn(txn, caller);
        case Command.Compact compact -> compact(compact.revision());
        case Command.LeaseGrant grant -> grant(grant);
        case Command.LeaseRevoke revoke -> {
          access(caller).leaseWrites(revoke.id());
          yield revoke(revoke.id());
        }
        case Command.LeaseExpire expire -> revoke(expire.id());
        case Command.SetAlarm alarm -> setAlarm(alarm);
        case Command.PublishMember publish -> {
          new MembershipApplier(view, writes).publish(publish.member());
          yield members();
        }
        case Command.ChangeMembers change -> {
          new MembershipApplier(view, writes).run(change);
          yield members();
        }
        case Command.Auth change -> {
          auth.run(caller, change.command());
          yield success(() -> auth.response(change.command(), header()));
        }
        case Command.As as -> run(as.command(), as.identity());
      };
    } catch (RefusedException e) {
      return new Outcome.Refused(e.error());
    }
  }

  private Outcome members() {
    return success(() ->
        MemberListResponse.newBuilder()
            .setHeader(ids.header(0, term))
            .addAllMembers(ClusterTable.members(view))
            .build());
  }

  private Outcome put(Command.Put put, Identity caller) {
    access(caller).check(put.request());
    rejectIfNoSpace();
    WriteTxn transaction = begin();
    transaction.check(put.request());
    var response = transaction.put(put.request());
    commit(transaction, 0, 0);
    return success(() -> response.setHeader(header()).build());
  }

  private Outcome delete(Command.DeleteRange delete, Identity caller) {
    rejectIfCorrupt();
    access(caller).check(delete.request());
    WriteTxn transaction = begin();
    DeleteRangeResponse.Builder response;
    responses.begin(
        delete.request().getRangeEnd().isEmpty() ? Long.MAX_VALUE : delete.maxAnswerBytes());
    try {
      response = transaction.delete(delete.request());
    } catch (AnswerTooLargeException e) {
      transaction.undo();
      return new Outcome.Refused(EtcdError.DELETE_ANSWER_TOO_LARGE);
    }
    commit(transaction, 0, 0);
    return success(() -> response.setHeader(header()).build());
  }

  private Outcome txn(Command.Txn txn, Identity caller) {
    TxnRequest request = txn.request();
    rejectIfCorrupt();
    access(caller).check(request);
    if (hasPut(request)) {
      rejectIfNoSpace();
    }
    WriteTxn transaction = begin();
    responses.begin(txn.maxRangeBytes());
    TxnExecutor executor = new TxnExecutor(view, state, context, responses, transaction);
    TxnResponse.Builder response;
    try {
      response = executor.run(request);
    } catch (AnswerTooLargeException e) {
      transaction.undo();
      return new Outcome.Refused(EtcdError.TXN_ANSWER_TOO_LARGE);
    }
    commit(transaction, executor.ranges(), executor.comparisons());
    return success(() -> response.setHeader(header()).build());
  }

  private Outcome compact(long revision) {
    rejectIfCorrupt();
    if (revision > state.revision()) {
      throw new RefusedException(EtcdError.FUTURE_REV);
    }
    if (revision <= state.compactRevision()) {
      throw new RefusedException(EtcdError.COMPACTED);
    }
    CompactionHashStore.recordCompaction(writes, revision, state.compactRevision());
    state = state.withCompactRevision(revision);
    return success(() -> CompactionResponse.newBuilder().setHeader(header()).build());
  }

  private Outcome grant(Command.LeaseGrant grant) {
    rejectIfNoSpace();
    if (LeaseTable.find(view, grant.id()) != null) {
      throw new RefusedException(EtcdError.LEASE_EXIST);
    }
    LeaseTable.grant(writes, new LeaseTable.Lease(grant.id(), grant.ttlSeconds()));
    leases.add(new Applied.LeaseChange.Granted(grant.id(), grant.ttlSeconds()));
    return success(() ->
        LeaseGrantResponse.newBuilder()
            .setHeader(header())
            .setID(grant.id())
            .setTTL(grant.ttlSeconds())
            .build());
  }

  private Outcome revoke(long id) {
    rejectIfCorrupt();
    if (LeaseTable.find(view, id) == null) {
      throw new RefusedException(EtcdError.LEASE_NOT_FOUND);
    }
    WriteTxn transaction = begin();
    transaction.deleteKeysOf(id);
    commit(transaction, 0, 0);
    LeaseTable.revoke(writes, id);
    leases.add(new Applied.LeaseChange.Revoked(id));
    return success(() -> LeaseRevokeResponse.newBuilder().setHeader(header()).build());
  }

  private Outcome setAlarm(Command.SetAlarm command) {
    AlarmResponse.Builder response = AlarmResponse.newBuilder();
    AlarmMember alarm = command.alarm();
    LeaseCheckpoints.of(command)
        .forEach((lease, seconds) -> LeaseTable.checkpoint(view, writes, lease, seconds));
    boolean hasType = alarm.getAlarm() != AlarmType.NONE;
    boolean changes = hasType && alarms.contains(alarm) != command.active();
    if (changes && command.active()) {
      ClusterTable.raise(writes, alarm);
    } else if (changes) {
      ClusterTable.clear(writes, alarm);
    }
    if (changes) {
      alarms = ClusterTable.alarms(view);
    }
    if (changes || (hasType && command.active())) {
      response.addAlarms(alarm);
    }
    return success(() -> response.setHeader(header()).build());
  }

  private Access access(Identity caller) {
    return new Access(auth.state(), view, caller);
  }

  private WriteTxn begin() {
    return new WriteTxn(pending, state, changes, responses);
  }

  private void commit(WriteTxn transaction, int ranges, int comparisons) {
    state = state.withRevision(transaction.revision(), state.keys() + transaction.keyCountDelta());
    operations.add(transaction, ranges, comparisons);
  }

  private Outcome success(Supplier<MessageLite> response) {
    return buildResponses ? new Outcome.Done(response.get()) : Outcome.Unanswered.UNANSWERED;
  }

  private ResponseHeader header() {
    return ids.header(state.revision(), term);
  }

  private void rejectIfNoSpace() {
    rejectIfCorrupt();
    if (isRaised(AlarmType.NOSPACE)) {
      throw new RefusedException(EtcdError.NO_SPACE);
    }
  }

  private void rejectIfCorrupt() {
    if (isRaised(AlarmType.CORRUPT)) {
      throw new RefusedException(EtcdError.CORRUPT);
    }
  }

  private boolean isRaised(AlarmType type) {
    return alarms.stream().anyMatch(alarm -> alarm.getAlarm() == type);
  }

  private static boolean hasPut(TxnRequest request) {
    return request.getSuccessList().stream().anyMatch(EntryApplier::hasPut)
        || request.getFailureList().stream().anyMatch(EntryApplier::hasPut);
  }

  private static boolean hasPut(RequestOp op) {
    return op.hasRequestPut() || (op.hasRequestTxn() && hasPut(op.getRequestTxn()));
  }
}
