package kontiki.chaos.cluster;

import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** Runs the cluster contract with members as plain processes on loopback. */
@Tag("long")
class ProcessClusterTest extends ClusterContract {
  @Override
  protected ChaosEtcdCluster start(int members) throws IOException {
    return ProcessCluster.start(directory, ETCD, members);
  }
}
