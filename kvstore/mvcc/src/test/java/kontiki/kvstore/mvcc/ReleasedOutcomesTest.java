package kontiki.kvstore.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.zip.CRC32;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Members of different releases apply the same log, so an entry must have the same effect in all of
 * them. The expected values come from running {@link #digest} with the classes of release 1.0.0.
 */
class ReleasedOutcomesTest {
  @ParameterizedTest
  @CsvSource({"1, 4214804924", "2, 156904929", "3, 2195741950", "4, 813231438"})
  void randomEntriesHaveTheOutcomesOfTheRelease(long seed, long digest) {
    assertThat(digest(seed)).isEqualTo(digest);
  }

  static long digest(long seed) {
    RandomCommandGenerator commands = new RandomCommandGenerator(new Random(seed));
    CRC32 crc = new CRC32();
    try (MvccStore store = new MvccStore(new MemoryEngine(), new HeaderIds(7, 8))) {
      for (int index = 0; index < 1_500; index++) {
        Applied applied = store.apply(index, 1, commands.entry(store.state()), true);
        for (Outcome outcome : applied.outcomes()) {
          crc.update(
              outcome instanceof Outcome.Done done
                  ? done.response().toByteArray()
                  : outcome.toString().getBytes(StandardCharsets.UTF_8));
        }
        applied.changes().forEach(change -> crc.update(change.event(true).toByteArray()));
        try (StoreView view = store.view()) {
          String rest = applied.operations() + " " + view.checksum(view.state().revision());
          crc.update(rest.getBytes(StandardCharsets.UTF_8));
        }
        var _ = new Compactor(store.engine()).step(100);
      }
    }
    return crc.getValue();
  }
}
