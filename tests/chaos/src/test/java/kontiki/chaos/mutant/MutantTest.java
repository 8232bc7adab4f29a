package kontiki.chaos.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.chaos.StoreMain;
import kontiki.chaos.checker.Verdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies that runs reject a store with an injected bug and accept the same store without it. Each
 * mutant takes minutes, so select them with {@code -Dchaos.mutant=NAME} or {@code all}. By default
 * only the bug that is detected fastest is tested.
 */
@Tag("long")
class MutantTest {
  private static final long SEED = Long.getLong("seed", 7);

  /** Members start slowly on a busy host; a bug must be found within 5 minutes after that. */
  private static final long MINUTES = 12;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  static List<Mutant> chosen() {
    List<Mutant> asked = asked();
    return asked.isEmpty() ? List.of(Mutant.READ_WITHOUT_BARRIER) : asked;
  }

  static List<Mutant> asked() {
    String name = System.getProperty("chaos.mutant", "");
    return name.isEmpty() ? List.of() : Mutant.named(name);
  }

  @ParameterizedTest
  @MethodSource("chosen")
  @Timeout(value = MINUTES, unit = TimeUnit.MINUTES)
  void isRejected(Mutant mutant) throws Exception {
    Path classes = directory.resolve("classes");
    mutant.change().writeTo(classes);
    System.out.println(mutant);
    List<Verdict> verdicts =
        mutant
            .trial()
            .run(
                directory.resolve("cluster"),
                StoreMain.command(classes),
                SEED,
                mutant::isCaught,
                System.out);
    assertThat(mutant.isCaught(verdicts)).as("%s", verdicts).isTrue();
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("asked")
  @Timeout(value = MINUTES, unit = TimeUnit.MINUTES)
  void isAcceptedWithoutItsBug(Mutant mutant) throws Exception {
    System.out.println("without " + mutant);
    List<Verdict> verdicts =
        mutant
            .trial()
            .run(
                directory.resolve("cluster"),
                StoreMain.command(),
                SEED,
                found -> !found.isEmpty(),
                System.out);
    assertThat(verdicts)
        .as("how much is answered depends on the machine")
        .filteredOn(verdict -> !verdict.checker().equals("work"))
        .isNotEmpty()
        .allMatch(Verdict.Valid.class::isInstance);
  }

  @ParameterizedTest
  @EnumSource
  void stillFitsTheStore(Mutant mutant) throws IOException {
    assertThat(mutant.change().changed()).isNotEmpty();
  }

  @Test
  void isNotMadeWhereTheStoreHasChanged() {
    Change change =
        new Change(
            Mutant.class.getName(), "change", Change.How.INSTEAD, "Store.gone", "proposeAgain");
    assertThatThrownBy(change::changed).hasMessageContaining("does not call Store.gone any more");
  }
}
