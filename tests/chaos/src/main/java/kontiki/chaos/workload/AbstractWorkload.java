package kontiki.chaos.workload;

import java.util.List;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryFile;

/** Base class for a workload whose operations are sent by one group of clients. */
abstract class AbstractWorkload implements ChaosWorkload {
  final long seed;
  final WorkloadClients clients;

  AbstractWorkload(ChaosWorkloadSettings load, long seed) {
    this.seed = seed;
    this.clients = new WorkloadClients(load);
  }

  @Override
  public final Progress progress() {
    return clients.progress();
  }

  @Override
  public void stop() throws InterruptedException {
    clients.stop();
  }

  /** Executes and records the operations through each member in turn. */
  final void callEveryMember(
      ChaosEtcdCluster cluster, List<? extends ClientOperation> operations, HistoryFile history) {
    for (String member : cluster.members()) {
      try (var store =
          new ChaosOperationExecutor(cluster.connect(member), WorkloadClients.CALL_TIMEOUT)) {
        operations.forEach(operation -> clients.call(store, operation, history));
      }
    }
  }
}
