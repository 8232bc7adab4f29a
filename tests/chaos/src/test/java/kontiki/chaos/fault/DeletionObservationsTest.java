package kontiki.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.List;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.KeyValue;
import org.junit.jupiter.api.Test;

class DeletionObservationsTest {
  private final DeletionObservations seen = new DeletionObservations(3, 10);

  private static List<Event> deletions(long revision, String... keys) {
    return Arrays.stream(keys)
        .map(key -> KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .map(kv -> Event.newBuilder().setKv(kv.setModRevision(revision)))
        .map(event -> event.setType(Event.EventType.DELETE).build())
        .toList();
  }

  @Test
  void acceptsAtomicDeletionAndReplayAfterRestart() {
    seen.counted("m1", 11, 3);
    seen.counted("m1", 9, 1);
    seen.counted("m1", 12, 0);
    seen.watched("m1", deletions(12, "a", "b", "c"));
    assertThat(seen.isWatchFinished("m1")).isTrue();
    assertThat(seen.isWatchFinished("m2")).isFalse();
    assertThat(seen.problems()).isEmpty();
  }

  @Test
  void rejectsPartialCountAndCountsOnTheWrongSideOfTheDeletion() {
    seen.counted("m2", 11, 2);
    seen.counted("m1", 11, 0);
    seen.counted("m1", 12, 3);
    seen.watched("m1", deletions(12, "a", "b", "c"));
    assertThat(seen.problems())
        .containsExactly(
            "m2 had 2 of 3 keys at revision 11",
            "m1 had 0 of 3 keys at revision 11",
            "m1 had 3 of 3 keys at revision 12");
  }

  @Test
  void rejectsSplitDuplicatedAndCanceledWatches() {
    seen.watched("m1", deletions(12, "a", "b"));
    seen.watched("m1", deletions(12, "c"));
    seen.watched("m2", deletions(12, "a", "b", "b"));
    seen.watchCanceled("m3", "too large");
    assertThat(seen.problems())
        .containsExactly(
            "the watch on m1 received 2 events, which delete 2 of 3 keys at revision 12",
            "the watch on m1 received 1 more events",
            "the watch on m2 received 3 events, which delete 2 of 3 keys at revision 12",
            "the watch on m3 was canceled: too large");
  }

  @Test
  void rejectsDifferentRevisions() {
    seen.watched("m1", deletions(12, "a", "b", "c"));
    seen.watched("m2", deletions(13, "a", "b", "c"));
    assertThat(seen.problems())
        .containsExactly("the members deleted the keys at different revisions: {m1=12, m2=13}");
  }
}
