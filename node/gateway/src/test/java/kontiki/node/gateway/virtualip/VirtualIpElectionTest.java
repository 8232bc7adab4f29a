package kontiki.node.gateway.virtualip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.Test;

/** Simulates three hosts on one network, each with a gateway. */
class VirtualIpElectionTest {
  private static final Duration STEP = Duration.ofMillis(50);
  private static final Duration TAKEOVER = Duration.ofMillis(3_500);

  private Instant now = Instant.EPOCH;
  private final MemoryApi memory = new MemoryApi(() -> now, new Random(1));
  private final List<Host> hosts = List.of(new Host("a"), new Host("b"), new Host("c"));
  private boolean isApiDown;
  private boolean isProbeBlocked;
  private boolean isUsedByStranger;

  private final class Host implements VirtualIp, ApiTransport {
    final String name;
    VirtualIpElection election;
    Instant due = Instant.EPOCH;
    Instant expires = Instant.EPOCH;
    boolean isRunning = true;
    boolean isConnected = true;
    boolean cannotAssign;
    boolean cannotAnnounce;
    boolean hasDeadConnection;

    Host(String name) {
      this.name = name;
      election = new VirtualIpElection(() -> new ApiClient(this), this, () -> now);
    }

    void restart() {
      election = new VirtualIpElection(() -> new ApiClient(this), this, () -> now);
      isRunning = true;
    }

    boolean hasAddress() {
      return now.isBefore(expires);
    }

    boolean serves() {
      return isRunning && isConnected && hasAddress();
    }

    @Override
    public String identity() {
      return name;
    }

    @Override
    public void assign() throws IOException {
      if (cannotAssign) {
        throw new IOException("operation not permitted");
      }
      expires = now.plus(LIFETIME);
      if (cannotAnnounce) {
        throw new IOException("arping failed");
      }
    }

    @Override
    public void remove() {
      expires = Instant.EPOCH;
    }

    @Override
    public boolean isServed() {
      return isConnected
          && !isProbeBlocked
          && (isUsedByStranger || hosts.stream().anyMatch(Host::serves));
    }

    @Override
    public Answer send(ApiRequest request) throws IOException {
      if (isApiDown || !isConnected || hasDeadConnection) {
        throw new IOException("connection refused");
      }
      return memory.send(request);
    }

    @Override
    public String server() {
      return memory.server();
    }

    @Override
    public void close() {
      hasDeadConnection = false;
    }
  }

  private void run(Duration time) {
    for (Instant end = now.plus(time); now.isBefore(end); now = now.plus(STEP)) {
      for (Host host : hosts) {
        if (host.isRunning && !now.isBefore(host.due)) {
          host.due = now.plus(host.election.tick());
        }
      }
    }
  }

  private List<String> serving() {
    return hosts.stream().filter(Host::serves).map(Host::identity).toList();
  }

  private Host holder() {
    assertThat(serving()).hasSize(1);
    return hosts.stream().filter(Host::serves).findFirst().orElseThrow();
  }

  private void assertStaysFor(Duration time) {
    Host holder = holder();
    for (Instant end = now.plus(time); now.isBefore(end); run(STEP)) {
      assertThat(serving()).containsExactly(holder.name);
    }
  }

  @Test
  void oneGatewayServesWithinSecondsOfEveryFailureAndNothingElseMovesTheAddress()
      throws IOException {
    long seed = Long.getLong("seed", 1);
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    run(STEP);
    for (int round = 0; round < 60; round++) {
      assertStaysFor(Duration.ofMillis(500 + random.nextInt(3_000)));
      Host holder = holder();
      switch (random.nextInt(6)) {
        case 0 -> {
          holder.isRunning = false;
          hosts.forEach(host -> host.hasDeadConnection = host != holder && random.nextBoolean());
          run(TAKEOVER);
          assertThat(holder()).isNotSameAs(holder);
          holder.restart();
        }
        case 1 -> {
          holder.isConnected = false;
          run(TAKEOVER);
          assertThat(holder()).isNotSameAs(holder);
          holder.isConnected = true;
        }
        case 2 -> {
          holder.election.release();
          holder.isRunning = false;
          run(VirtualIpElection.READ_INTERVAL.plus(STEP));
          assertThat(holder()).isNotSameAs(holder);
          holder.restart();
        }
        case 3 -> {
          isApiDown = true;
          assertStaysFor(Duration.ofSeconds(random.nextInt(40)));
          isApiDown = false;
          assertStaysFor(TAKEOVER);
        }
        case 4 -> {
          isProbeBlocked = true;
          assertStaysFor(Duration.ofSeconds(10));
          isProbeBlocked = false;
        }
        default -> {
          new ApiClient(memory)
              .resource(Lease.class)
              .inNamespace(VirtualIpElection.NAMESPACE)
              .delete(VirtualIpElection.NAME, DeleteOptions.DEFAULT);
          assertStaysFor(Duration.ofSeconds(10));
        }
      }
      run(VirtualIpElection.RENEW_INTERVAL.plus(STEP));
      assertThat(hosts).filteredOn(Host::hasAddress).containsExactly(holder());
    }
  }

  @Test
  void gatewayThatCannotAssignTheAddressLeavesItToAnother() {
    hosts.getFirst().cannotAssign = true;
    run(TAKEOVER);
    assertThat(serving()).containsExactly("b");
    assertStaysFor(Duration.ofSeconds(20));
  }

  @Test
  void gatewayThatCannotAnnounceTheAddressGivesItUp() {
    hosts.getFirst().cannotAnnounce = true;
    run(TAKEOVER);
    assertThat(serving()).containsExactly("b");
    assertStaysFor(Duration.ofSeconds(20));
  }

  @Test
  void addressOfAnotherMachineIsNotTaken() {
    isUsedByStranger = true;
    run(Duration.ofSeconds(20));
    assertThat(serving()).isEmpty();
  }
}
