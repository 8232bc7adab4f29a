package kontiki.orchestrator.api.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the computation of scheduled times. */
class CronScheduleTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "* * * * *|2026-03-04T05:06:07Z|2026-03-04T05:07:00Z",
        "* * * * *|2026-03-04T05:06:00Z|2026-03-04T05:07:00Z",
        "*/15 * * * *|2026-03-04T05:46:00Z|2026-03-04T06:00:00Z",
        "5/20 * * * *|2026-03-04T05:06:00Z|2026-03-04T05:25:00Z",
        "30 6-16/4 * * mon-fri|2026-03-06T14:31:00Z|2026-03-09T06:30:00Z",
        "0 0 13 * fri|2026-03-07T00:00:00Z|2026-03-13T00:00:00Z",
        "0 0 14 * fri|2026-03-13T00:00:00Z|2026-03-14T00:00:00Z",
        "0 0 */2 * fri|2026-03-01T00:00:00Z|2026-03-03T00:00:00Z",
        "0 0 1 JAN ?|2026-03-07T00:00:00Z|2027-01-01T00:00:00Z",
        "0 12 29 2 *|2096-03-01T00:00:00Z|2104-02-29T12:00:00Z",
        "0 0 31 2 *|2026-01-01T00:00:00Z|",
        "@hourly|2026-03-04T05:06:07Z|2026-03-04T06:00:00Z",
        "@weekly|2026-03-04T05:06:07Z|2026-03-08T00:00:00Z",
        "@every 90m|2026-03-04T05:06:07Z|2026-03-04T06:36:07Z"
      })
  void computesNextTime(String schedule, Instant after, Instant next) {
    assertThat(CronSchedule.parse(schedule).next(after, ZoneOffset.UTC))
        .isEqualTo(Optional.ofNullable(next));
  }

  @ParameterizedTest
  @CsvSource({
    "Europe/Berlin,",
    "UTC,",
    "'',timeZone must be nil or non-empty string",
    "local,timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones",
    "Europe/Atlantis,unknown time zone Europe/Atlantis",
    "PST,unknown time zone PST",
    "GMT+1,unknown time zone GMT+1",
    "SystemV/EST5,unknown time zone SystemV/EST5",
    "+02:00,unknown time zone +02:00"
  })
  void validatesTimeZoneNames(String zone, String problem) {
    assertThat(CronSchedule.zoneProblem(zone)).isEqualTo(problem);
  }

  /** The offsets are those that Go's time.LoadLocation gives in July. */
  @ParameterizedTest
  @CsvSource({"EST,-5", "MST,-7", "HST,-10", "ROC,8", "GMT+0,0", "GMT-0,0", "Factory,0"})
  void knowsTheIanaNamesThatTheJdkOmits(String name, int hours) {
    assertThat(CronSchedule.zoneProblem(name)).isNull();
    assertThat(
            Instant.parse("2027-07-01T00:00:00Z")
                .atZone(CronSchedule.zone(name).orElseThrow())
                .getOffset())
        .isEqualTo(ZoneOffset.ofHours(hours));
  }

  @Test
  void skipsHourMissingAtDstStart() {
    ZoneId zone = ZoneId.of("Europe/Berlin");
    CronSchedule nightly = CronSchedule.parse("30 2 * * *");
    assertThat(nightly.next(Instant.parse("2026-03-28T12:00:00Z"), zone))
        .contains(Instant.parse("2026-03-30T00:30:00Z"));
  }

  @Test
  void firesTwiceInHourRepeatedAtDstEnd() {
    ZoneId zone = ZoneId.of("America/New_York");
    CronSchedule nightly = CronSchedule.parse("30 1 * * *");
    List<Instant> times = new ArrayList<>();
    Instant time = Instant.parse("2026-10-31T12:00:00Z");
    for (int i = 0; i < 3; i++) {
      time = nightly.next(time, zone).orElseThrow();
      times.add(time);
    }
    assertThat(times)
        .containsExactly(
            Instant.parse("2026-11-01T05:30:00Z"),
            Instant.parse("2026-11-01T06:30:00Z"),
            Instant.parse("2026-11-02T06:30:00Z"));
  }

  /** The binary search must agree with stepping through the scheduled times one by one. */
  @ParameterizedTest
  @CsvSource({"*/7 3-5 * * *", "0 0 1 * *", "15 9 * * mon", "@every 1h", "* * 1 4 *"})
  void computesLatestTime(String text) {
    ZoneId zone = ZoneId.of("Australia/Lord_Howe");
    CronSchedule schedule = CronSchedule.parse(text);
    long seed = 7;
    Random random = new Random(seed);
    for (int i = 0; i < 40; i++) {
      Instant after = Instant.parse("2026-03-30T00:00:00Z").plusSeconds(random.nextInt(400_000));
      Instant until = after.plus(Duration.ofSeconds(random.nextInt(800_000)));
      Optional<Instant> latest = Optional.empty();
      Optional<Instant> next = schedule.next(after, zone);
      while (next.isPresent() && !next.get().isAfter(until)) {
        latest = next;
        next = schedule.next(next.get(), zone);
      }
      assertThat(schedule.latest(after, until, zone))
          .as("seed %d: after %s until %s", seed, after, until)
          .isEqualTo(latest);
    }
  }
}
