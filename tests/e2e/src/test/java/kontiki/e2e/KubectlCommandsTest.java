package kontiki.e2e;

import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.kubectl.EverydayCommands;
import kontiki.e2e.kubectl.StreamCommands;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The everyday commands of kubectl work on a cluster with two nodes. */
@Tag("cluster")
class KubectlCommandsTest implements EverydayCommands, StreamCommands {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.perJvm();
}
