package kontiki.chaos.workload;

import java.io.IOException;
import java.util.List;
import kontiki.chaos.cluster.Cluster;
import kontiki.chaos.history.HistoryFile;

/** Runs several workloads concurrently, each on its own keys. */
public record Workloads(List<Workload> all) implements Workload {

  public Workloads {
    all = List.copyOf(all);
  }

  @Override
  public void start(Cluster cluster, HistoryFile history) {
    all.forEach(workload -> workload.start(cluster, history));
  }

  @Override
  public Progress progress() {
    return all.stream()
        .map(Workload::progress)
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
  public void finish(Cluster cluster, HistoryFile history)
      throws IOException, InterruptedException {
    for (var workload : all) {
      workload.finish(cluster, history);
    }
  }
}
