package kontiki.orchestrator.cli.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Runs a workload against one or two servers: creates a namespace on each, prepares and warms it
 * up, runs interleaved rounds, and deletes the namespace, even after an interrupt or a failure.
 */
final class Benchmark {
  private final Workload workload;
  private final BenchOptions options;
  private final Progress progress;

  Benchmark(Workload workload, BenchOptions options, Progress progress) {
    this.workload = workload;
    this.options = options;
    this.progress = progress;
  }

  Report run(List<Server> servers) throws IOException, InterruptedException {
    List<List<Round>> rounds = new ArrayList<>();
    List<Server> prepared = new ArrayList<>();
    try {
      for (Server server : servers) {
        rounds.add(new ArrayList<>());
        progress.begin("preparing " + server.name());
        server.prepare();
        prepared.add(server);
        workload.prepare(server, progress);
        if (options.warmUp > 0 && !progress.isInterrupted()) {
          progress.begin("warming up " + server.name());
          var _ = workload.run(server, limits(options.warmUp), progress);
        }
      }
      measure(servers, rounds);
    } finally {
      for (Server server : prepared) {
        progress.begin("deleting " + server.namespace() + " on " + server.name());
        cleanUp(server);
      }
    }
    List<Report.Measured> measured = new ArrayList<>();
    for (int i = 0; i < servers.size(); i++) {
      measured.add(new Report.Measured(servers.get(i).name(), List.copyOf(rounds.get(i))));
    }
    return new Report(workload.name(), workload.unit(), workload.settings(), measured);
  }

  private Workload.Limits limits(int seconds) {
    return new Workload.Limits(seconds, options.total);
  }

  /** Alternates the order (A B B A A B), so that drift affects both servers equally. */
  private void measure(List<Server> servers, List<List<Round>> rounds)
      throws IOException, InterruptedException {
    for (int round = 0; round < options.rounds; round++) {
      for (int i = 0; i < servers.size(); i++) {
        int turn = round % 2 == 0 ? i : servers.size() - 1 - i;
        Server server = servers.get(turn);
        progress.begin(
            "%s %s, round %d of %d"
                .formatted(workload.name(), server.name(), round + 1, options.rounds));
        Round done = workload.run(server, limits(options.seconds), progress);
        if (progress.isInterrupted()) {
          return;
        }
        rounds.get(turn).add(done);
      }
    }
  }

  private static void cleanUp(Server server) throws IOException, InterruptedException {
    for (Objects.Kind kind : Objects.Kind.values()) {
      Objects objects = new Objects(kind, 0, false);
      List<Thread> threads = new ArrayList<>();
      List<IOException> failures = Collections.synchronizedList(new ArrayList<>());
      for (int i = 0; i < Objects.PARTS; i++) {
        int part = i;
        threads.add(
            Thread.ofVirtual()
                .start(() -> {
                  try {
                    server.deletePart(objects, part);
                  } catch (IOException e) {
                    failures.add(e);
                  } catch (InterruptedException e) {
                    failures.add(new IOException("interrupted", e));
                  }
                }));
      }
      for (Thread thread : threads) {
        thread.join();
      }
      if (!failures.isEmpty()) {
        throw failures.getFirst();
      }
    }
    server.deleteNamespace();
  }
}
