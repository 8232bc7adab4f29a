package kontiki.kvstore.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.mvcc.Command.ChangeMembers;
import org.junit.jupiter.api.Test;

/** Entries from before --max-learners list no other learners, and must replay as they did then. */
class LearnerLimitTest {
  private static final Outcome TOO_MANY = new Outcome.Refused(EtcdError.TOO_MANY_LEARNERS);

  @Test
  void refusesLearnerUnlessEntryCountsAllOthers() {
    try (MvccStore store = new MvccStore(new MemoryEngine(), new HeaderIds(1, 1))) {
      assertThat(add(store, learner(2))).isInstanceOf(Outcome.Done.class);
      assertThat(add(store, learner(3))).isEqualTo(TOO_MANY);
      assertThat(add(store, learner(3), counted(2))).isInstanceOf(Outcome.Done.class);
      assertThat(add(store, learner(4), counted(2))).isEqualTo(TOO_MANY);
      try (StoreView view = store.view()) {
        assertThat(view.members()).containsExactly(learner(2), learner(3));
      }
    }
  }

  private static Outcome add(MvccStore store, Member... members) {
    var command = new ChangeMembers(ChangeMembers.Kind.ADD, List.of(members));
    Entry entry = new Entry(new Entry.Origin(1, 1, 1), 0, List.of(command));
    return store.apply(store.state().appliedIndex() + 1, 1, entry, true).outcomes().getFirst();
  }

  private static Member counted(long id) {
    return Member.newBuilder().setID(id).setIsLearner(true).build();
  }

  private static Member learner(long id) {
    return counted(id).toBuilder().addPeerURLs("https://127.0.0.1:" + id).build();
  }
}
