package kontiki.node.proxy.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import kontiki.base.process.CommandRunner;
import org.junit.jupiter.api.Test;

class NodeRuleLimitTest {
  private Instant now = Instant.EPOCH;
  private final NodeRuleLimit limit = new NodeRuleLimit(1600, () -> now);

  /**
   * Loads a namespace of size 10 and one of the given size, and returns the size that the latter
   * gets.
   */
  private long load(long size, long timesOutAbove) throws IOException {
    return limit.load(() -> {
      long allowed = Math.min(size, limit.share(10 + size, List.of(10L, size)));
      if (allowed > timesOutAbove) {
        throw new CommandRunner.TimedOutException("nft", CommandRunner.TIMEOUT);
      }
      return allowed;
    });
  }

  @Test
  void largestNamespacesShareRemainingBudget() {
    assertThat(limit.share(3100, List.of(2000L, 100L, 1000L))).isEqualTo(750);
    assertThat(limit.share(1600, List.of(1500L, 100L))).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void timeoutHalvesLimitForTenMinutes() throws IOException {
    assertThat(load(990, 600)).isEqualTo(490);
    assertThat(load(990, 1000)).isEqualTo(490);
    now = now.plusSeconds(600);
    assertThat(load(990, 1000)).isEqualTo(990);
  }

  @Test
  void secondTimeoutLowersLimitForNextRound() throws IOException {
    assertThatThrownBy(() -> load(990, 300)).isInstanceOf(CommandRunner.TimedOutException.class);
    assertThat(limit.value()).isEqualTo(250);
    assertThat(load(990, 300)).isEqualTo(240);
  }

  @Test
  void timeoutWithFewRulesKeepsLimit() {
    assertThatThrownBy(() -> load(90, 0)).isInstanceOf(CommandRunner.TimedOutException.class);
    assertThat(limit.value()).isEqualTo(1600);
  }
}
