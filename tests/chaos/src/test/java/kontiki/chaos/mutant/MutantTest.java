package kontiki.chaos.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.chaos.StoreMemberMain;
import kontiki.chaos.checker.CheckerVerdict;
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
  private static final long TIMEOUT_MINUTES = 12;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  static List<Mutant> chosen() {
    List<Mutant> requested = asked();
    return requested.isEmpty() ? List.of(Mutant.READ_WITHOUT_BARRIER) : requested;
  }

  static List<Mutant> asked() {
    String name = System.getProperty("chaos.mutant", "");
    return name.isEmpty() ? List.of() : Mutant.named(name);
  }

  @ParameterizedTest
  @MethodSource("chosen")
  @Timeout(value = TIMEOUT_MINUTES, unit = TimeUnit.MINUTES)
  void rejectsMutant(Mutant mutant) throws Exception {
    Path classes = directory.resolve("classes");
    mutant.change().writeTo(classes);
    System.out.println(mutant);
    List<CheckerVerdict> verdicts =
        mutant
            .trial()
            .run(
                directory.resolve("cluster"),
                StoreMemberMain.command(directory, classes),
                SEED,
                mutant::isCaught,
                System.out);
    assertThat(mutant.isCaught(verdicts)).as("%s", verdicts).isTrue();
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("asked")
  @Timeout(value = TIMEOUT_MINUTES, unit = TimeUnit.MINUTES)
  void acceptsStoreWithoutBug(Mutant mutant) throws Exception {
    System.out.println("without " + mutant);
    List<CheckerVerdict> verdicts =
        mutant
            .trial()
            .run(
                directory.resolve("cluster"),
                StoreMemberMain.command(directory),
                SEED,
                found -> !found.isEmpty(),
                System.out);
    assertThat(verdicts)
        .as("the number of responses depends on the host")
        .filteredOn(verdict -> !verdict.checker().equals("work"))
        .isNotEmpty()
        .allMatch(CheckerVerdict.Valid.class::isInstance);
  }

  @ParameterizedTest
  @EnumSource
  void mutationStillApplies(Mutant mutant) throws IOException {
    assertThat(mutant.change().mutatedClass()).isNotEmpty();
  }

  @Test
  void failsWhenTargetCallNoLongerExists() {
    BytecodeMutation change =
        new BytecodeMutation(
            Mutant.class.getName(),
            "change",
            BytecodeMutation.Mode.INSTEAD,
            "Store.gone",
            "proposeAgain");
    assertThatThrownBy(change::mutatedClass)
        .hasMessageContaining("does not call Store.gone any more");
  }
}
