package kontiki.kvstore.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class KvTopTableFormatterTest {
  private static final double NONE = Double.NaN;
  private static final List<KvTopRow> MEMBERS =
      List.of(
          new KvTopRow(
              "m1",
              new KvTopRow.MemberStats(
                  "a1",
                  "leader",
                  new KvTopRow.MemberStats.RaftPosition(2, 123456, 0),
                  25_000_000,
                  20_000,
                  new KvTopRow.MemberStats.Activity(1234.4, 1000, 0.005, 0.002),
                  new KvTopRow.MemberStats.Watches(12, 1, 30)),
              List.of("memberID:161 alarm:NOSPACE ")),
          new KvTopRow(
              "m2",
              new KvTopRow.MemberStats(
                  "b2",
                  "follower",
                  new KvTopRow.MemberStats.RaftPosition(2, 123450, 6),
                  25_000_000,
                  20_000,
                  new KvTopRow.MemberStats.Activity(NONE, NONE, Double.POSITIVE_INFINITY, 1.024),
                  new KvTopRow.MemberStats.Watches(0, 0, 0)),
              List.of()),
          new KvTopRow("m3", null, List.of("Connection refused")));

  @Test
  void tableShowsOneRowPerMemberAndErrors() {
    assertThat(String.join("\n", KvTopTableFormatter.lines(MEMBERS)))
        .isEqualTo(
            """
            MEMBER  ROLE      TERM   INDEX  LAG     DB  IN USE  REQ/S  PUT/S     P99    FSYNC  WATCH  SLOW  PENDING
            m1      *leader      2  123456    0  25 MB   20 kB   1234   1000    <5ms     <2ms     12     1       30
            m2      follower     2  123450    6  25 MB   20 kB      -      -  longer  <1.024s      0     0        0
            m3      down         -       -    -      -       -      -      -       -        -      -     -        -
            m1: memberID:161 alarm:NOSPACE
            m3: Connection refused\
            """);
  }

  @Test
  void jsonIsOneLineAndOmitsUnavailableValues() {
    assertThat(KvTopJsonFormatter.format(Instant.EPOCH, MEMBERS))
        .isEqualTo(
            "{\"time\":\"1970-01-01T00:00:00Z\",\"members\":["
                + "{\"name\":\"m1\",\"id\":\"a1\",\"role\":\"leader\",\"term\":2,\"index\":123456,"
                + "\"lag\":0,\"dbSize\":25000000,\"dbSizeInUse\":20000,"
                + "\"requestsPerSecond\":1234.4,\"putsPerSecond\":1000,\"p99Seconds\":0.005,"
                + "\"fsyncP99Seconds\":0.002,\"watchers\":12,\"slowWatchers\":1,"
                + "\"pendingEvents\":30,\"alarms\":[\"memberID:161 alarm:NOSPACE\"]},"
                + "{\"name\":\"m2\",\"id\":\"b2\",\"role\":\"follower\",\"term\":2,"
                + "\"index\":123450,\"lag\":6,\"dbSize\":25000000,\"dbSizeInUse\":20000,"
                + "\"fsyncP99Seconds\":1.024,\"watchers\":0,\"slowWatchers\":0,"
                + "\"pendingEvents\":0,\"alarms\":[]},"
                + "{\"name\":\"m3\",\"problems\":[\"Connection refused\"]}]}\n");
  }
}
