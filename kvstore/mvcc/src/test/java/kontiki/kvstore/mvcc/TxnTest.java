package kontiki.kvstore.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.List;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import org.junit.jupiter.api.Test;

/** Tests that a transaction is atomic and creates one revision. */
class TxnTest extends MvccStoreTestBase {
  @Test
  void txnCreatesOneRevisionAndReadsOwnWrites() {
    TxnRequest request =
        TxnRequest.newBuilder()
            .addSuccess(op(putRequest("a", "1")))
            .addSuccess(op(putRequest("b", "1")))
            .addSuccess(RequestOp.newBuilder().setRequestRange(all()))
            .build();
    TxnResponse response = (TxnResponse) done(new Command.Txn(request));
    assertThat(response.getHeader().getRevision()).isEqualTo(2);
    assertThat(response.getResponses(2).getResponseRange().getCount()).isEqualTo(2);
    assertThat(get("b").getModRevision()).isEqualTo(2);
  }

  @Test
  void nestedComparisonsUseInitialState() {
    TxnRequest nested =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(ByteString.copyFromUtf8("a"))
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setVersion(0))
            .addSuccess(op(putRequest("seen", "absent")))
            .addFailure(op(putRequest("seen", "present")))
            .build();
    TxnRequest request =
        TxnRequest.newBuilder()
            .addSuccess(op(putRequest("a", "1")))
            .addSuccess(RequestOp.newBuilder().setRequestTxn(nested))
            .build();
    done(new Command.Txn(request));
    assertThat(get("seen").getValue().toStringUtf8()).isEqualTo("absent");
  }

  @Test
  void failedTxnAppliesNothing() {
    TxnRequest request =
        TxnRequest.newBuilder()
            .addSuccess(op(putRequest("a", "1")))
            .addSuccess(op(putRequest("b", "1").toBuilder().setLease(99).build()))
            .build();
    assertThat(run(new Command.Txn(request)))
        .isEqualTo(new Outcome.Refused(EtcdError.LEASE_NOT_FOUND));
    assertThat(store.state().revision()).isEqualTo(1);
  }

  @Test
  void txnWithOversizedRangesAppliesNothingOnAnyMember() {
    put("big", "x".repeat(1000));
    RequestOp range = RequestOp.newBuilder().setRequestRange(all()).build();
    TxnRequest nested = TxnRequest.newBuilder().addSuccess(range).build();
    TxnRequest request =
        TxnRequest.newBuilder()
            .addSuccess(op(putRequest("a", "1")))
            .addSuccess(range)
            .addSuccess(RequestOp.newBuilder().setRequestTxn(nested))
            .build();
    Outcome refused = new Outcome.Refused(EtcdError.TXN_ANSWER_TOO_LARGE);
    assertThat(run(new Command.Txn(request, 2000))).isEqualTo(refused);
    Entry entry = new Entry(new Entry.Origin(3, 4, 1), 0, List.of(new Command.Txn(request, 2000)));
    Entry read = Entry.decode(ByteString.copyFrom(entry.encode()));
    assertThat(read).isEqualTo(entry);
    // The result is the same on a member that builds no response.
    assertThat(store.apply(++index, 1, read, false).outcomes()).containsExactly(refused);
    assertThat(store.state().revision()).isEqualTo(2);
    try (StoreView view = store.view()) {
      assertThatThrownBy(() -> view.read(nested, 500, _ -> {}))
          .isInstanceOf(RefusedException.class)
          .hasMessage(EtcdError.TXN_ANSWER_TOO_LARGE.message());
    }
    TxnResponse response = (TxnResponse) done(new Command.Txn(request, 3000));
    assertThat(response.getResponses(2).getResponseTxn().getResponses(0).getResponseRange())
        .satisfies(inner -> assertThat(inner.getCount()).isEqualTo(2));
    assertThat(get("a").getModRevision()).isEqualTo(3);
  }

  @Test
  void rejectsDuplicatePutInTxn() {
    TxnRequest twice =
        TxnRequest.newBuilder()
            .addSuccess(op(putRequest("a", "1")))
            .addSuccess(op(putRequest("a", "2")))
            .build();
    assertThatThrownBy(() -> RequestChecks.check(twice, 128))
        .hasMessage(EtcdError.DUPLICATE_KEY.message());
    TxnRequest branches =
        TxnRequest.newBuilder()
            .addSuccess(op(putRequest("a", "1")))
            .addFailure(op(putRequest("a", "2")))
            .build();
    RequestChecks.check(
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(branches)).build(),
        128);
    assertThatThrownBy(() -> RequestChecks.check(twice, 1))
        .hasMessage(EtcdError.TOO_MANY_OPS.message());
  }
}
