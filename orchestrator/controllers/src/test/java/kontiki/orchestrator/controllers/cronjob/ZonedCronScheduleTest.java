package kontiki.orchestrator.controllers.cronjob;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.batch.v1.CronJobSpec;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ZonedCronScheduleTest {
  /** A new CronJob cannot have a SystemV zone, but a stored one can. */
  @ParameterizedTest
  @ValueSource(strings = {"EST", "SystemV/EST5"})
  void schedulesInEveryZoneThatAStoredCronJobCanHave(String zone) {
    CronJobSpec spec = new CronJobSpec();
    spec.setSchedule("0 3 * * *");
    spec.setTimeZone(zone);
    assertThat(ZonedCronSchedule.validate(spec)).isEmpty();
    assertThat(ZonedCronSchedule.of(spec).next(Instant.parse("2027-07-01T00:00:00Z")))
        .contains(Instant.parse("2027-07-01T08:00:00Z"));
  }
}
