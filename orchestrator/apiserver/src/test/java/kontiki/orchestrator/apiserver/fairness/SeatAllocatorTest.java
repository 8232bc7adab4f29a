package kontiki.orchestrator.apiserver.fairness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.apiserver.fairness.SeatAllocator.Bounds;
import kontiki.orchestrator.apiserver.fairness.SeatAllocator.Demand;
import org.junit.jupiter.api.Test;

class SeatAllocatorTest {
  private static final Bounds OWN_20_LENDS_10 = new Bounds(20, 10, 100);
  private static final Bounds OWN_80_LENDS_40 = new Bounds(80, 40, 100);

  @Test
  void defaultLevelsMatchKubernetesNominalSeats() {
    List<PriorityLevelSettings> levels =
        FlowControlDefaults.read().levels().stream()
            .map(each -> PriorityLevelSettings.of(each.object()))
            .toList();
    // The values of apiserver_flowcontrol_nominal_limit_seats for a kube-apiserver with default
    // flags.
    assertThat(levels)
        .extracting(PriorityLevelSettings::name)
        .startsWith("exempt", "catch-all", "system");
    assertThat(SeatAllocator.bounds(600, levels))
        .extracting(Bounds::nominal)
        .containsExactly(0, 13, 74, 98, 25, 98, 245, 49);
  }

  @Test
  void idleLevelLendsLendableSeats() {
    assertThat(
            SeatAllocator.divide(
                100,
                List.of(new Demand(OWN_20_LENDS_10, 300, 200), new Demand(OWN_80_LENDS_40, 0, 0))))
        .containsExactly(60, 40);
  }

  @Test
  void lenderReclaimsSeatsOnDemand() {
    assertThat(
            SeatAllocator.divide(
                100,
                List.of(
                    new Demand(OWN_20_LENDS_10, 300, 200), new Demand(OWN_80_LENDS_40, 80, 40))))
        .containsExactly(20, 80);
  }

  @Test
  void respectsBorrowingLimit() {
    Bounds timid = new Bounds(20, 10, 30);
    assertThat(
            SeatAllocator.divide(
                100, List.of(new Demand(timid, 300, 200), new Demand(OWN_80_LENDS_40, 0, 0))))
        .containsExactly(30, 70);
  }
}
