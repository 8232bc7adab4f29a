package kontiki.node.proxy.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class IptablesRulesTest {
  @Test
  void probabilityHasDecimalPointInEveryLocale() {
    ServicePlan plan =
        ServicePlan.of(
            ServiceFixtures.web(
                ServiceFixtures.ready("10.244.1.2", true),
                ServiceFixtures.ready("10.244.2.2", false)));
    ClusterCidrs cidrs = new ClusterCidrs(ServiceFixtures.PODS, ServiceFixtures.SERVICES, "");
    Locale before = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.GERMANY);
    try {
      assertThat(IptablesRules.of(List.of(plan), cidrs).toString())
          .contains("--probability 0.5000000000 ");
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, before);
    }
  }
}
