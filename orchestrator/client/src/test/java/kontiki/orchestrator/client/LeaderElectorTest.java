package kontiki.orchestrator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that at most one process leads at a time, and that one is elected promptly. */
class LeaderElectorTest {
  private static final LeaderElector.Timing TIMING =
      new LeaderElector.Timing(
          Duration.ofSeconds(4), Duration.ofSeconds(3), Duration.ofMillis(500));

  private static final Duration STEP = Duration.ofMillis(50);

  private final SteppingClock clock = new SteppingClock();
  private Duration clockStep = Duration.ZERO;
  private final InstantSource wallClock =
      new MonotonicClock.Pair(() -> clock.instant().plus(clockStep), clock);
  private final RandomGenerator random = new Random(7);
  private final MemoryApi api = new MemoryApi(clock, random);
  private final Resource<Lease> leases =
      new ApiClient(api).resource(Lease.class).inNamespace("kube-system");

  @Test
  void acquiresMissingLeaseImmediately() {
    Candidate only = new Candidate("a");
    only.elector.tick();
    assertThat(only.leads).isTrue();
    Lease lease = leases.get("role");
    assertThat(lease.getSpec().getHolderIdentity()).isEqualTo("a");
    assertThat(lease.getSpec().getLeaseDurationSeconds()).isEqualTo(4);
  }

  @Test
  void takesOverImmediatelyAfterRelease() {
    Candidate first = new Candidate("a");
    first.elector.tick();
    Candidate second = new Candidate("b");
    second.elector.tick();
    assertThat(second.leads).isFalse();
    first.elector.release();
    second.elector.tick();
    assertThat(second.leads).isTrue();
    assertThat(leases.get("role").getSpec().getLeaseTransitions()).isEqualTo(1);
  }

  @Test
  void takesOverAfterLeaseDurationWhenLeaderIsKilled() {
    Candidate killed = new Candidate("a");
    killed.elector.tick();
    Candidate second = new Candidate("b");
    Instant began = clock.instant();
    while (!second.leads) {
      clock.advance(second.elector.tick());
      assertThat(clock.instant()).isBefore(began.plusSeconds(10));
    }
    assertThat(Duration.between(began, clock.instant()))
        .isBetween(Duration.ofSeconds(4), Duration.ofSeconds(6));
  }

  @Test
  void restartWithSameIdentityLeadsImmediately() {
    Candidate killed = new Candidate("a");
    killed.elector.tick();
    Candidate again = new Candidate("a");
    again.elector.tick();
    assertThat(again.leads).isTrue();
    assertThat(leases.get("role").getSpec().getLeaseTransitions()).isZero();
  }

  @Test
  void standbyReportsUnreachableLeaseUntilItRecovers() {
    new Candidate("a").elector.tick();
    HangingTransport transport = new HangingTransport();
    transport.whileHanging = () -> clock.advance(STEP);
    LeaderElector standby = new Candidate("b", transport).elector;
    assertThat(standby.lastError()).isPresent();
    standby.tick();
    assertThat(standby.lastError()).isEmpty();
    transport.hangs = true;
    standby.tick();
    assertThat(standby.lastError()).get().asString().contains("the lease role");
    transport.hangs = false;
    standby.tick();
    assertThat(standby.lastError()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {-400, 400})
  void clockStepNeitherCausesNorDelaysTakeover(int days) {
    Candidate leader = new Candidate("a");
    Candidate standby = new Candidate("b");
    leader.elector.tick();
    standby.elector.tick();

    clockStep = Duration.ofDays(days);
    standby.elector.tick();
    assertThat(standby.leads).isFalse();
    assertThat(leader.elector.problem()).isEmpty();

    clock.advance(TIMING.lease());
    standby.elector.tick();
    assertThat(standby.leads).isTrue();
  }

  @Test
  void pausedLeaderCannotWriteByTheTimeAStandbyTakesOver() {
    Candidate paused = new Candidate("a");
    Candidate standby = new Candidate("b");
    LeaderTerm term = new LeaderTerm(paused.elector::isOnlyLeader);
    Resource<Lease> restricted =
        term.restrict(new ApiClient(api)).resource(Lease.class).inNamespace("kube-system");
    Lease other = new LeaseBuilder().withNewMetadata().withName("other").endMetadata().build();
    paused.elector.tick();
    standby.elector.tick();
    restricted.create(other);

    clock.advance(TIMING.lease().minus(STEP));
    standby.elector.tick();

    assertThat(standby.leads).isFalse();
    assertThat(paused.leads).isTrue();
    assertThatThrownBy(() -> restricted.update(restricted.get("other")))
        .hasMessageContaining("does not hold the leader lease");
    paused.elector.tick();
    assertThat(paused.leads).isFalse();
    paused.elector.tick();
    Lease updated = restricted.update(restricted.get("other"));
    term.end();
    assertThatThrownBy(() -> restricted.update(updated))
        .hasMessageContaining("does not hold the leader lease");
  }

  @Test
  void reportsHungLeader() {
    Candidate only = new Candidate("a");
    only.elector.tick();
    clock.advance(TIMING.lease().plus(LeaderElector.HUNG_LEADER_TOLERANCE));
    assertThat(only.elector.problem()).isEmpty();
    clock.advance(Duration.ofMillis(1));
    assertThat(only.elector.problem()).get().asString().contains("lease role was last renewed");
    only.elector.tick();
    assertThat(only.elector.problem()).isEmpty();
  }

  @Test
  void leaderWithHungRequestsStepsDownBeforeTakeover() {
    HangingTransport way = new HangingTransport();
    Candidate cutOff = new Candidate("a", way);
    Candidate other = new Candidate("b");
    way.whileHanging =
        () -> {
          clock.advance(STEP);
          other.tickIfDue();
          assertThat(cutOff.leads && other.leads).as("both are leaders").isFalse();
        };
    cutOff.elector.tick();
    way.hangs = true;
    while (!other.leads) {
      cutOff.tickIfDue();
      way.whileHanging.run();
    }
    assertThat(cutOff.leads).isFalse();
  }

  @Test
  void standbyRetriesPromptlyAfterTimeout() {
    HangingTransport way = new HangingTransport();
    Candidate waiting = new Candidate("a", way);
    way.hangs = true;
    Instant began = clock.instant();
    waiting.elector.tick();
    assertThat(Duration.between(began, clock.instant()))
        .isLessThan(TIMING.renewDeadline())
        .isPositive();
  }

  @Test
  void rejectsUnsafeTiming() {
    assertThatThrownBy(() ->
            new LeaderElector.Timing(
                Duration.ofSeconds(3), Duration.ofSeconds(3), Duration.ofSeconds(1)))
        .hasMessageContaining("lease duration > renew deadline");
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void atMostOneLeaderDespiteFaults(long seed) {
    RandomGenerator faults = new Random(seed);
    List<Candidate> candidates = new ArrayList<>();
    for (String name : List.of("a", "b", "c")) {
      candidates.add(new Candidate(name));
    }
    int led = 0;
    for (int i = 0; i < 3000; i++) {
      clock.advance(STEP);
      boolean bad = i % 300 < 150;
      for (Candidate candidate : candidates) {
        if (clock.instant().isBefore(candidate.due)) {
          continue;
        }
        boolean cut = bad && candidate.name.equals("a") && faults.nextInt(3) > 0;
        boolean lossy = bad && faults.nextInt(4) == 0;
        api.faults((method, path) ->
            cut
                ? MemoryApi.Fault.LOST_REQUEST
                : lossy ? MemoryApi.Fault.LOST_ANSWER : MemoryApi.Fault.NONE);
        candidate.due = clock.instant().plus(candidate.elector.tick());
        api.faults(MemoryApi.Faults.NONE);
      }
      List<String> leaders = candidates.stream().filter(c -> c.leads).map(c -> c.name).toList();
      assertThat(leaders).as("leaders at step " + i).hasSizeLessThanOrEqualTo(1);
      led += leaders.size();
    }
    assertThat(led).isGreaterThan(1500);
  }

  /** A transport on which requests can hang without ever getting a response. */
  private final class HangingTransport implements ApiTransport {
    private boolean hangs;
    private Runnable whileHanging = () -> clock.advance(STEP);

    @Override
    public String server() {
      return api.server();
    }

    @Override
    public Answer send(ApiRequest request) throws IOException {
      if (!hangs) {
        return api.send(request);
      }
      Instant end = clock.instant().plus(request.timeout());
      while (clock.instant().isBefore(end)) {
        whileHanging.run();
      }
      throw new IOException("no response within " + request.timeout());
    }

    @Override
    public void close() {
      api.close();
    }
  }

  private final class Candidate implements LeaderElector.Listener {
    private final String name;
    private final LeaderElector elector;
    private boolean leads;
    private Instant due = Instant.MIN;

    Candidate(String name) {
      this(name, api);
    }

    Candidate(String name, ApiTransport way) {
      this.name = name;
      Resource<Lease> leases = new ApiClient(way).resource(Lease.class).inNamespace("kube-system");
      this.elector = new LeaderElector(leases, "role", name, TIMING, this, wallClock, random);
    }

    void tickIfDue() {
      if (!clock.instant().isBefore(due)) {
        due = clock.instant().plus(elector.tick());
      }
    }

    @Override
    public void started() {
      leads = true;
    }

    @Override
    public void stopped() {
      leads = false;
    }
  }
}
