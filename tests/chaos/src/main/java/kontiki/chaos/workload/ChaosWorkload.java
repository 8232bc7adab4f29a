package kontiki.chaos.workload;

import java.io.IOException;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.chaos.history.HistoryFile;

/** A run's client traffic, from {@link #start} to {@link #finish}. Every operation is recorded. */
public interface ChaosWorkload {

  /** The outcome counts for the progress line. */
  record Progress(long ok, long failed, long unknown) {
    long total() {
      return ok + failed + unknown;
    }

    @Override
    public String toString() {
      return "%d acknowledged, %d failed, %d unknown".formatted(ok, failed, unknown);
    }
  }

  /** Starts the clients and returns immediately. */
  void start(ChaosEtcdCluster cluster, HistoryFile history);

  Progress progress();

  /** Stops the clients. The cluster may still be unhealthy. */
  void stop() throws InterruptedException;

  /**
   * Reads the final state of the store after the cluster has recovered.
   *
   * @throws IOException if the store cannot be read up to the last write
   */
  void finish(ChaosEtcdCluster cluster, HistoryFile history)
      throws IOException, InterruptedException;
}
