package kontiki.chaos.cluster;

import java.io.IOException;

/** Runs the cluster contract with members as plain processes on loopback. */
class ProcessClusterTest extends ClusterContract {
  @Override
  protected StoreCluster start(int members) throws IOException {
    return ProcessCluster.start(directory, ETCD, members);
  }
}
