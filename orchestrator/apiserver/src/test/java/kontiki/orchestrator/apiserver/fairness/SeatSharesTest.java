package kontiki.orchestrator.apiserver.fairness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.apiserver.fairness.SeatShares.Bounds;
import kontiki.orchestrator.apiserver.fairness.SeatShares.Demand;
import org.junit.jupiter.api.Test;

class SeatSharesTest {
  private static final Bounds OWN_20_LENDS_10 = new Bounds(20, 10, 100);
  private static final Bounds OWN_80_LENDS_40 = new Bounds(80, 40, 100);

  @Test
  void theInitialLevelsShareTheSeatsAsInTheField() {
    List<LevelSettings> levels =
        FlowPolicy.read().levels().stream().map(each -> LevelSettings.of(each.object())).toList();
    // The values of apiserver_flowcontrol_nominal_limit_seats for a kube-apiserver with default
    // flags.
    assertThat(levels).extracting(LevelSettings::name).startsWith("exempt", "catch-all", "system");
    assertThat(SeatShares.bounds(600, levels))
        .extracting(Bounds::nominal)
        .containsExactly(0, 13, 74, 98, 25, 98, 245, 49);
  }

  @Test
  void anIdleLevelLendsWhatItMay() {
    assertThat(
            SeatShares.divide(
                100,
                List.of(new Demand(OWN_20_LENDS_10, 300, 200), new Demand(OWN_80_LENDS_40, 0, 0))))
        .containsExactly(60, 40);
  }

  @Test
  void aLenderGetsItsSeatsBackWhenItNeedsThem() {
    assertThat(
            SeatShares.divide(
                100,
                List.of(
                    new Demand(OWN_20_LENDS_10, 300, 200), new Demand(OWN_80_LENDS_40, 80, 40))))
        .containsExactly(20, 80);
  }

  @Test
  void aLevelBorrowsNoMoreThanItMay() {
    Bounds timid = new Bounds(20, 10, 30);
    assertThat(
            SeatShares.divide(
                100, List.of(new Demand(timid, 300, 200), new Demand(OWN_80_LENDS_40, 0, 0))))
        .containsExactly(30, 70);
  }
}
