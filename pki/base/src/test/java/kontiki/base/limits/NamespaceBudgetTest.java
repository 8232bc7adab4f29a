package kontiki.base.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class NamespaceBudgetTest {
  private static final List<String> A = List.of("a");
  private static final List<String> B = List.of("b");
  private static final List<String> C = List.of("c");

  @Test
  void reserveIsLeftWhenOthersHaveUsedTheSharedPart() {
    var budget = new NamespaceBudget(new NamespaceBudget.Limits(6, 10, 2, 13));
    assertThat(budget.tryCharge(A, 7)).isFalse();
    assertThat(budget.tryCharge(A, 6)).isTrue();
    assertThat(budget.tryCharge(B, 5)).isFalse();
    assertThat(budget.tryCharge(B, 4)).isTrue();

    assertThat(budget.tryCharge(List.of("b", "c"), 1)).isFalse();
    assertThat(budget.tryCharge(C, 2)).isTrue();
    assertThat(budget.tryCharge(C, 1)).isFalse();
    assertThat(budget.tryCharge(List.of("d"), 2)).as("above the total").isFalse();

    budget.release(A, 6);
    assertThat(budget.tryCharge(C, 4)).isTrue();
  }

  @Test
  void existingChargeMayGrowByAQuarter() {
    var budget = new NamespaceBudget(new NamespaceBudget.Limits(100, 200));
    assertThat(budget.tryCharge(A, 100)).isTrue();
    assertThat(budget.tryExtend(A, 25)).isTrue();
    assertThat(budget.tryExtend(A, 1)).isFalse();
  }

  @Test
  void chargeWaitsForARelease() throws Exception {
    var budget = new NamespaceBudget(new NamespaceBudget.Limits(1, 1));
    budget.charge(A, 1);
    FutureTask<Boolean> waiting =
        new FutureTask<>(() -> {
          budget.charge(B, 1);
          return budget.tryCharge(A, 1);
        });
    Thread.startVirtualThread(waiting);
    budget.release(A, 1);
    assertThat(waiting.get()).isFalse();
  }

  @Test
  void namespaceWithinAnEqualShareLosesNothing() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      List<FairShare.Item<Integer>> items = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        int namespace = random.nextInt(4);
        items.add(new FairShare.Item<>(i, "n" + namespace, 1 + random.nextInt(1 << 3 * namespace)));
      }
      long budget = random.nextInt(2000);
      List<Integer> dropped = FairShare.overBudget(items, budget);
      var kept = items.stream().filter(item -> !dropped.contains(item.value())).toList();

      assertThat(bytes(kept, "n")).as("seed %d", seed).isLessThanOrEqualTo(budget);
      for (int index : dropped) {
        String namespace = items.get(index).namespace();
        assertThat(bytes(items, namespace)).as("seed %d", seed).isGreaterThan(budget / 4);
        assertThat(kept).noneMatch(one -> one.namespace().equals(namespace) && one.value() < index);
      }
    }
  }

  private static long bytes(List<FairShare.Item<Integer>> items, String prefix) {
    return items.stream()
        .filter(item -> item.namespace().startsWith(prefix))
        .mapToLong(FairShare.Item::bytes)
        .sum();
  }
}
