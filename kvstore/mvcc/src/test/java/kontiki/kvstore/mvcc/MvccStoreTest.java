package kontiki.kvstore.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.AlarmType;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.DeleteRangeResponse;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import org.junit.jupiter.api.Test;

class MvccStoreTest extends MvccStoreTestBase {
  @Test
  void newStoreStartsAtRevisionOne() {
    assertThat(store.state().revision()).isEqualTo(1);
    assertThat(put("a", "1").getHeader().getRevision()).isEqualTo(2);
  }

  @Test
  void versionRestartsAfterDeletion() {
    put("a", "1");
    put("a", "2");
    KeyValue kv = get("a");
    assertThat(List.of(kv.getCreateRevision(), kv.getModRevision(), kv.getVersion()))
        .containsExactly(2L, 3L, 2L);
    delete("a");
    put("a", "3");
    kv = get("a");
    assertThat(List.of(kv.getCreateRevision(), kv.getModRevision(), kv.getVersion()))
        .containsExactly(5L, 5L, 1L);
  }

  @Test
  void reclaimsSpaceConcurrentlyWithApply() {
    put("a", "1");
    engine.duringNextRead(store::reclaim);
    put("a", "2");
    assertThat(get("a").getVersion()).isEqualTo(2);
  }

  @Test
  void emptyDeleteKeepsRevision() {
    assertThat(delete("nothing").getHeader().getRevision()).isEqualTo(1);
  }

  @Test
  void historicalRangeReturnsOldDataWithCurrentHeader() {
    put("a", "1");
    put("b", "1");
    put("a", "2");
    delete("b");
    try (StoreView view = store.view()) {
      RangeResponse then = view.range(all().setRevision(3).build());
      assertThat(then.getKvsList())
          .extracting(kv -> kv.getValue().toStringUtf8())
          .containsExactly("1", "1");
      assertThat(then.getHeader().getRevision()).isEqualTo(5);
    }
  }

  @Test
  void rejectsCompactedAndFutureRevisionsButReadsCompactRevision() {
    put("a", "1");
    put("a", "2");
    put("a", "3");
    assertThat(run(new Command.Compact(3))).isInstanceOf(Outcome.Done.class);
    assertThat(run(new Command.Compact(3))).isEqualTo(new Outcome.Refused(EtcdError.COMPACTED));
    assertThat(run(new Command.Compact(9))).isEqualTo(new Outcome.Refused(EtcdError.FUTURE_REV));
    try (StoreView view = store.view()) {
      assertThat(view.range(all().setRevision(3).build()).getKvs(0).getModRevision()).isEqualTo(3);
      assertThatThrownBy(() -> view.range(all().setRevision(2).build()))
          .hasMessage(EtcdError.COMPACTED.message());
      assertThatThrownBy(() -> view.range(all().setRevision(5).build()))
          .hasMessage(EtcdError.FUTURE_REV.message());
    }
    while (!new Compactor(engine).step(1)) {
      assertThat(engine.size(Table.HISTORY)).isPositive();
    }
    assertThat(engine.size(Table.HISTORY)).isEqualTo(2);
    assertThat(engine.size(Table.SUPERSEDED)).isEqualTo(1);
  }

  @Test
  void hashIsUnchangedByCompaction() {
    for (int i = 0; i < 3; i++) {
      put("a", "v" + i);
      put("b", "v" + i);
      delete("a");
      long revision = store.state().revision();
      int before = hash(revision);
      put("a", "later");
      done(new Command.Compact(revision));
      assertThat(hash(revision)).as("nothing is removed yet").isEqualTo(before);
      while (!new Compactor(engine).step(1)) {
        assertThat(hash(revision)).isEqualTo(before);
      }
      assertThat(hash(revision)).isEqualTo(before);
    }
  }

  private int hash(long revision) {
    try (StoreView view = store.view()) {
      return view.hashKv(revision);
    }
  }

  @Test
  void limitDoesNotAffectCount() {
    put("a", "1");
    put("b", "2");
    put("c", "3");
    try (StoreView view = store.view()) {
      RangeResponse two = view.range(all().setLimit(2).build());
      assertThat(two.getKvsCount()).isEqualTo(2);
      assertThat(two.getMore()).isTrue();
      assertThat(two.getCount()).isEqualTo(3);
      // As in etcd, a sort target without a sort order sorts after the limit is applied.
      RangeResponse sorted =
          view.range(
              all()
                  .setLimit(1)
                  .setSortOrder(RangeRequest.SortOrder.DESCEND)
                  .setSortTarget(RangeRequest.SortTarget.VALUE)
                  .build());
      assertThat(sorted.getKvs(0).getKey().toStringUtf8()).isEqualTo("c");
    }
  }

  @Test
  void deleteWithOversizedPrevKvsDeletesNothingOnAnyMember() {
    put("big/1", "x".repeat(1000));
    put("big/2", "x".repeat(1000));
    DeleteRangeRequest request =
        DeleteRangeRequest.newBuilder()
            .setKey(key("big/"))
            .setRangeEnd(key("big0"))
            .setPrevKv(true)
            .build();
    Command.DeleteRange bounded = new Command.DeleteRange(request, 1500);
    Entry entry = new Entry(new Entry.Origin(3, 4, 1), 0, List.of(bounded));
    Entry read = Entry.decode(ByteString.copyFrom(entry.encode()));
    assertThat(read).isEqualTo(entry);
    assertThat(store.apply(++index, 1, read, false).outcomes())
        .containsExactly(new Outcome.Refused(EtcdError.DELETE_ANSWER_TOO_LARGE));
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addSuccess(op(putRequest("a", "1")))
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(request))
            .build();
    assertThat(run(new Command.Txn(txn, 1500)))
        .isEqualTo(new Outcome.Refused(EtcdError.TXN_ANSWER_TOO_LARGE));
    TxnRequest puts =
        TxnRequest.newBuilder()
            .addSuccess(op(putRequest("big/1", "1").toBuilder().setPrevKv(true).build()))
            .addSuccess(op(putRequest("big/2", "1").toBuilder().setPrevKv(true).build()))
            .build();
    assertThat(run(new Command.Txn(puts, 1500)))
        .isEqualTo(new Outcome.Refused(EtcdError.TXN_ANSWER_TOO_LARGE));
    assertThat(store.state().revision()).isEqualTo(3);
    // Without prev_kv, any number of keys can be deleted.
    DeleteRangeRequest plain = request.toBuilder().setPrevKv(false).build();
    assertThat(((DeleteRangeResponse) done(new Command.DeleteRange(plain, 1500))).getDeleted())
        .isEqualTo(2);
  }

  @Test
  void largeDeleteKeepsPreviousValuesOnlyInHistory() throws InvalidProtocolBufferException {
    int values = 2 * (int) (MemoryLimits.DEFAULT.changeBytes() >> 20);
    for (int i = 0; i < values; i++) {
      put("big/" + i, "x".repeat(1 << 20));
    }
    Command deletion =
        new Command.DeleteRange(
            DeleteRangeRequest.newBuilder().setKey(key("big/")).setRangeEnd(key("big0")).build());
    Entry entry = new Entry(new Entry.Origin(3, 4, 1), 0, List.of(deletion));
    Applied applied = store.apply(++index, 1, entry, true);
    assertThat(applied.complete()).isFalse();
    assertThat(applied.changes()).hasSize(values);
    List<ByteString> reported = new ArrayList<>();
    try (StoreView view = store.view()) {
      assertThat(
              view.changesFrom(
                  applied.state().revision(), change -> reported.add(change.event(true))))
          .isTrue();
    }
    assertThat(reported).hasSize(values);
    for (ByteString event : reported) {
      assertThat(Event.parseFrom(event).getPrevKv().getValue().size()).isEqualTo(1 << 20);
    }
  }

  @Test
  void leaseRevokeDeletesAttachedKeysInOneRevision() {
    done(new Command.LeaseGrant(5, 60));
    done(new Command.LeaseGrant(6, 60));
    for (String key : List.of("b", "a", "c")) {
      done(new Command.Put(putRequest(key, "v").toBuilder().setLease(5).build()));
    }
    done(new Command.Put(putRequest("c", "v").toBuilder().setLease(6).build()));
    Applied applied =
        store.apply(
            ++index,
            1,
            new Entry(new Entry.Origin(3, 4, 1), 0, List.of(new Command.LeaseRevoke(5))),
            true);
    assertThat(applied.changes())
        .extracting(change -> change.key().toStringUtf8() + change.revision().main())
        .containsExactly("a6", "b6");
    assertThat(get("c").getLease()).isEqualTo(6);
    assertThat(run(new Command.LeaseRevoke(5)))
        .isEqualTo(new Outcome.Refused(EtcdError.LEASE_NOT_FOUND));
  }

  @Test
  void noSpaceAlarmAllowsOnlyOperationsThatFreeSpace() {
    put("a", "1");
    AlarmMember alarm = AlarmMember.newBuilder().setAlarm(AlarmType.NOSPACE).setMemberID(2).build();
    done(new Command.SetAlarm(alarm, true));
    assertThat(run(new Command.Put(putRequest("a", "2"))))
        .isEqualTo(new Outcome.Refused(EtcdError.NO_SPACE));
    assertThat(run(new Command.LeaseGrant(1, 5)))
        .isEqualTo(new Outcome.Refused(EtcdError.NO_SPACE));
    assertThat(delete("a").getDeleted()).isEqualTo(1);
    done(new Command.SetAlarm(alarm, false));
    put("a", "2");
  }

  @Test
  void countsKeysAtStartupForOlderData() {
    put("a", "1");
    put("a", "2");
    put("b", "1");
    assertThat(store.state().keys()).isEqualTo(2);
    byte[] state = store.state().encode();
    WriteSet writes = new WriteSet();
    writes.put(Table.META, StoreState.KEY, Arrays.copyOf(state, state.length - Long.BYTES));
    engine.write(writes);
    assertThat(new MvccStore(engine, new HeaderIds(1, 2)).state()).isEqualTo(store.state());
  }

  @Test
  void corruptAlarmBlocksWritesAndSurvivesRestart() {
    put("a", "1");
    AlarmMember corrupt =
        AlarmMember.newBuilder().setAlarm(AlarmType.CORRUPT).setMemberID(2).build();
    done(new Command.SetAlarm(AlarmMember.newBuilder().setMemberID(2).build(), true));
    done(new Command.SetAlarm(corrupt, true));
    MvccStore again = new MvccStore(engine, new HeaderIds(1, 2));
    try (StoreView view = again.view()) {
      assertThat(view.alarms()).containsExactly(corrupt);
    }
    for (Command command :
        List.of(
            new Command.Put(putRequest("a", "2")),
            new Command.DeleteRange(
                DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build()),
            new Command.Txn(TxnRequest.getDefaultInstance()),
            new Command.Compact(2),
            new Command.LeaseGrant(1, 5),
            new Command.LeaseRevoke(1))) {
      assertThat(run(command)).isEqualTo(new Outcome.Refused(EtcdError.CORRUPT));
    }
    done(new Command.SetAlarm(corrupt, false));
    put("a", "2");
  }

  @Test
  void ignoresEntryProposedForEarlierTerm() {
    Entry late =
        new Entry(new Entry.Origin(3, 4, 1), 0, List.of(new Command.Put(putRequest("late", "v"))));
    Applied applied = store.apply(++index, 2, late, true);
    assertThat(applied.outcomes()).isEmpty();
    assertThat(applied.state().appliedIndex()).isEqualTo(index);
    assertThat(applied.state().revision()).isEqualTo(1);
  }
}
