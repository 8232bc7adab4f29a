package kontiki.orchestrator.cli.bench;

import java.io.IOException;
import java.util.SequencedMap;

/**
 * A workload that watches objects while they are updated at a fixed rate.
 *
 * @param writers the number of writers, each of which updates its own object
 * @param rate the total writes per second
 */
record WatchWorkload(
    SequencedMap<String, String> settings, Objects objects, int watchers, int writers, int rate)
    implements Workload {

  @Override
  public String name() {
    return "watch";
  }

  @Override
  public String unit() {
    return "events";
  }

  @Override
  public void prepare(Server server, Progress progress) throws IOException, InterruptedException {
    new Requests(server, objects).load(writers, progress);
  }

  @Override
  public Round run(Server server, Limits limits, Progress progress)
      throws IOException, InterruptedException {
    try (WatchRound round = new WatchRound(server, this, progress)) {
      return round.run(limits);
    }
  }
}
