package kontiki.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import org.junit.jupiter.api.Test;

class ApiStepGeneratorTest {
  private static final OperationOutcome REFUSED = new OperationOutcome.Failed("409");

  private final TreeMap<String, Long> store = new TreeMap<>();
  private long revision;

  private OperationOutcome respond(ApiStep step) {
    Long version = store.get(step.key());
    return switch (step) {
      case ApiStep.Get _ ->
          new OperationOutcome.Read(
              revision,
              version == null ? KeyObservation.ABSENT : new KeyObservation.Present("v", version));
      case ApiStep.Create _ -> version == null ? written(step.key()) : REFUSED;
      case ApiStep.Update update ->
          version != null && version == update.version() ? written(step.key()) : REFUSED;
      case ApiStep.Delete delete -> {
        if (version == null || version != delete.version()) {
          yield REFUSED;
        }
        store.remove(step.key());
        yield new OperationOutcome.Deleted(++revision, new KeyObservation.Present("v", version));
      }
      case ApiStep.List _ -> new OperationOutcome.Read(revision, KeyObservation.ABSENT);
      case ApiStep.Settle _, ApiStep.Ask _, ApiStep.Recover _ -> REFUSED;
    };
  }

  private OperationOutcome written(String key) {
    store.put(key, ++revision);
    return new OperationOutcome.Written(revision);
  }

  @Test
  void singleClientNeverConflictsOrRepeatsValues() {
    var steps = new ApiStepGenerator("configmaps", "c1", new SplittableRandom(7));
    var kinds = new HashSet<Class<?>>();
    List<String> values = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      var step = steps.next();
      var outcome = respond(step);
      steps.onOutcome(step, outcome);
      assertThat(outcome).as("%s", step).isInstanceOf(OperationOutcome.Acknowledged.class);
      kinds.add(step.getClass());
      if (step instanceof ApiStep.Create create) {
        values.add(create.value());
      } else if (step instanceof ApiStep.Update update) {
        values.add(update.value());
      }
    }
    assertThat(values).doesNotHaveDuplicates().hasSizeGreaterThan(500);
    assertThat(kinds)
        .containsExactlyInAnyOrder(
            ApiStep.Get.class,
            ApiStep.Create.class,
            ApiStep.Update.class,
            ApiStep.Delete.class,
            ApiStep.List.class);
  }

  @Test
  void abandonsObjectWithUnknownState() {
    var steps = new ApiStepGenerator("configmaps", "c1", new SplittableRandom(7));
    var uncertain = new HashSet<String>();
    for (int i = 0; i < 500; i++) {
      var step = steps.next();
      boolean isOwn = step.key().contains("/c1-");
      assertThat(isOwn && uncertain.contains(step.key())).as("%s", step).isFalse();
      boolean isLost = isOwn && i % 5 == 0 && !(step instanceof ApiStep.Get);
      if (isLost) {
        uncertain.add(step.key());
      }
      steps.onOutcome(step, isLost ? new OperationOutcome.Unknown("time-out") : respond(step));
    }
    assertThat(uncertain).isNotEmpty();
  }
}
