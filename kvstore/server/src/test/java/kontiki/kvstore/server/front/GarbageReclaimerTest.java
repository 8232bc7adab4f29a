package kontiki.kvstore.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.kvstore.server.front.GarbageReclaimer.Usage;
import kontiki.kvstore.server.raft.storage.DiskSpace;
import org.junit.jupiter.api.Test;

class GarbageReclaimerTest {
  private static final long MIB = 1 << 20;

  @Test
  void isDueNearTheQuotaUnlessTheDataHasNotGrown() {
    Usage usage = usage(900, 900, 9000);
    assertThat(usage.isDue(2000 * MIB, 0)).isFalse();
    assertThat(usage.isDue(-1, 0)).isFalse();
    assertThat(usage.isDue(1000 * MIB, 0)).isTrue();
    assertThat(usage.isDue(1000 * MIB, 890 * MIB)).isFalse();
  }

  @Test
  void isDueOnATightDiskWhileACopyStillFits() {
    assertThat(usage(1000, 1000, 1500).isDue(-1, 0)).isFalse();
    assertThat(usage(1000, 500, 1500).isDue(-1, 0)).isTrue();
    assertThat(usage(1000, 500, 40).hasSpaceToRewrite()).isTrue();
    assertThat(usage(1000, 500, 30).hasSpaceToRewrite()).isFalse();
    assertThat(usage(10, 10, 100).isDue(-1, 10 * MIB)).isTrue();
  }

  private static Usage usage(long sizeMib, long inUseMib, long freeMib) {
    return new Usage(sizeMib * MIB, inUseMib * MIB, new DiskSpace(freeMib * MIB, 10_000 * MIB));
  }
}
