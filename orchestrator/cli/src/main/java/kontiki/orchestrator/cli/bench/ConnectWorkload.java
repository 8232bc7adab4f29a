package kontiki.orchestrator.cli.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SequencedMap;
import kontiki.pki.transport.UpgradedConnection;

/** A workload that opens connections and keeps them idle. */
record ConnectWorkload(SequencedMap<String, String> settings, int connections) implements Workload {
  private static final int OPENERS = 32;

  @Override
  public String name() {
    return "connect";
  }

  @Override
  public String unit() {
    return "connections";
  }

  @Override
  public void prepare(Server server, Progress progress) {
    // This workload needs no objects.
  }

  @Override
  public Round run(Server server, Limits limits, Progress progress)
      throws IOException, InterruptedException {
    List<UpgradedConnection> open = Collections.synchronizedList(new ArrayList<>());
    try {
      return Clients.run(
          server,
          OPENERS,
          new Limits(limits.seconds(), Math.min(connections, limits.total())),
          (_, _) -> {
            open.add(server.connect());
            return 0;
          },
          progress);
    } finally {
      for (UpgradedConnection each : open) {
        each.close();
      }
    }
  }
}
