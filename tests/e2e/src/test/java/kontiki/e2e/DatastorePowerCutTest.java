package kontiki.e2e;

import java.util.Random;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.datastore.PowerCutRounds;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Three datastore members in guests lose power {@code CUTS} times: see
 * docs/development/testing-guests.md.
 */
@Tag("long")
class DatastorePowerCutTest {
  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::withoutSystemd);

  /** Each step has a shorter timeout of its own. */
  @Test
  @Timeout(value = 24, unit = TimeUnit.HOURS)
  void losesNoAcknowledgedWrite() {
    String seed = System.getenv().getOrDefault("SEED", "" + new Random().nextInt(1 << 30));
    testbed.step("SEED=" + seed);
    new PowerCutRounds(testbed, Long.parseLong(seed))
        .run(Integer.parseInt(System.getenv().getOrDefault("CUTS", "7")));
  }
}
