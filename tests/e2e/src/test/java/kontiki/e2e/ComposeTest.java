package kontiki.e2e;

import java.util.concurrent.TimeUnit;
import kontiki.e2e.compose.ApplicationScenarios;
import kontiki.e2e.compose.ComposeCluster;
import kontiki.e2e.compose.DataScenarios;
import kontiki.e2e.compose.OperationScenarios;
import kontiki.e2e.compose.StackScenarios;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the projects in the resources' directory "compose" on one cluster. */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ComposeTest {
  @RegisterExtension static final ComposeCluster CLUSTER = new ComposeCluster();

  @Nested
  class Applications extends ApplicationScenarios {
    Applications() {
      super(CLUSTER);
    }
  }

  @Nested
  class Data extends DataScenarios {
    Data() {
      super(CLUSTER);
    }
  }

  @Nested
  class Stacks extends StackScenarios {
    Stacks() {
      super(CLUSTER);
    }
  }

  @Nested
  class Operations extends OperationScenarios {
    Operations() {
      super(CLUSTER);
    }
  }
}
