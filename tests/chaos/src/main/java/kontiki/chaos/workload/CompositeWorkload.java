package kontiki.chaos.workload;

import java.io.IOException;
import java.util.List;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.chaos.history.HistoryFile;

/** Runs several workloads concurrently, each on its own keys. */
public record CompositeWorkload(List<ChaosWorkload> all) implements ChaosWorkload {

  public CompositeWorkload {
    all = List.copyOf(all);
  }

  @Override
  public void start(ChaosEtcdCluster cluster, HistoryFile history) {
    all.forEach(workload -> workload.start(cluster, history));
  }

  @Override
  public Progress progress() {
    return all.stream()
        .map(ChaosWorkload::progress)
        .reduce(
            new Progress(0, 0, 0),
            (a, b) ->
                new Progress(a.ok() + b.ok(), a.failed() + b.failed(), a.unknown() + b.unknown()));
  }

  @Override
  public void stop() throws InterruptedException {
    for (var workload : all) {
      workload.stop();
    }
  }

  @Override
  public void finish(ChaosEtcdCluster cluster, HistoryFile history)
      throws IOException, InterruptedException {
    for (var workload : all) {
      workload.finish(cluster, history);
    }
  }
}
