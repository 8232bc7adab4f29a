package kontiki.bench.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SequencedMap;
import kontiki.bench.ProgressReporter;
import kontiki.pki.transport.UpgradedConnection;

/** A workload that opens connections and keeps them idle. */
record IdleConnectionsBenchWorkload(SequencedMap<String, String> settings, int connections)
    implements ApiWorkload {
  private static final int CONCURRENT_HANDSHAKES = 32;

  @Override
  public String name() {
    return "connect";
  }

  @Override
  public String unit() {
    return "connections";
  }

  @Override
  public void prepare(BenchmarkedApiServer server, ProgressReporter progress) {
    // This workload needs no objects.
  }

  @Override
  public ApiRoundResult run(BenchmarkedApiServer server, Limits limits, ProgressReporter progress)
      throws IOException, InterruptedException {
    List<UpgradedConnection> open = Collections.synchronizedList(new ArrayList<>());
    try {
      return ClosedLoopClients.run(
          server,
          CONCURRENT_HANDSHAKES,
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
