package kontiki.bench.cost;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Gatherers;
import kontiki.bench.ProgressReporter;
import kontiki.bench.cost.CostCase.Effect;
import kontiki.bench.cost.CostResult.Cost;
import kontiki.bench.cost.CostResult.Measurement;
import kontiki.kvstore.cli.KvCommandException;

/**
 * Runs the cases of one dimension on new servers. Every server gets the same requests, so their
 * states stay equal. Used by one thread.
 */
final class CostRunner implements AutoCloseable {
  private static final int MEASURED_ROUNDS = 3;

  /** The CPU time that a case may use to get warm at the larger size, in rounds. */
  private static final int BUDGET_ROUNDS = 10;

  /** A doubtful case is repeated with rounds that are this many times longer. */
  private static final int REPEAT_FACTOR = 3;

  /** In a round that mostly waits, the elapsed time divided by this replaces the CPU time. */
  private static final int WALL_TIME_FACTOR = 8;

  private interface Step<T> {
    T run(MeasuredServer server) throws IOException, InterruptedException;
  }

  /** One server's part of a round. */
  private record Sample(long cpuNanos, long compilationNanos, long wallNanos, long responseSize) {}

  private final Dimension dimension;
  private final long roundNanos;
  private final ProgressReporter progress;
  private final List<MeasuredServer> servers = new ArrayList<>();

  CostRunner(Dimension dimension, Duration roundTime, ProgressReporter progress) {
    this.dimension = dimension;
    this.roundNanos = roundTime.toNanos();
    this.progress = progress;
  }

  /** Starts the servers, and warms up the code that all requests share. */
  void start(Map<String, List<String>> commands, int warmUpRequests) throws IOException {
    progress.begin(dimension + ": starting and warming up");
    for (var command : commands.entrySet()) {
      servers.add(new MeasuredServer(command.getKey(), command.getValue()));
      servers.getLast().start();
    }
    together(server -> {
      server.awaitReady();
      CostClient client = server.client;
      CostClient.concurrently(
          4,
          warmUpRequests,
          i -> {
            checkInterrupt();
            var key = CostClient.key(i % CostClient.GROUPS);
            client.kv().put(client.put(key, i).build());
            client.revision();
          });
      return true;
    });
  }

  List<CostResult> run(List<CostCase> cases, int size) {
    together(server -> reload(server, size)); // Warms up loading, which is measured too.
    List<Measurement> small = runAtSize(cases, size, true);
    List<Measurement> large = runAtSize(cases, size * CostResult.GROWTH, false);
    var results = new ArrayList<CostResult>();
    for (int i = 0; i < small.size(); i++) {
      String name = i == 0 ? CostResult.LOAD : cases.get(i - 1).name();
      results.add(new CostResult(dimension, size, name, small.get(i), large.get(i)));
    }
    return results;
  }

  /** Returns the cost of loading, followed by that of each case. */
  private List<Measurement> runAtSize(List<CostCase> cases, int size, boolean isCold) {
    progress.begin("%s %s: loading".formatted(dimension, size));
    List<Cost> loading = together(server -> reload(server, size));
    var measurements = new ArrayList<Measurement>();
    for (CostCase each : cases) {
      progress.begin(
          "%s %s: case %s of %s".formatted(dimension, size, measurements.size() + 1, cases.size()));
      try {
        List<Cost> costs = measure(each, size, isCold, roundNanos);
        if (each.effect() != Effect.DESTROYS && isDoubtful(costs)) {
          costs = measure(each, size, isCold, REPEAT_FACTOR * roundNanos);
        }
        measurements.add(new Measurement(costs, ""));
      } catch (IllegalStateException e) {
        measurements.add(new Measurement(List.of(), String.valueOf(e.getMessage())));
      }
    }
    servers.forEach(server -> server.client.watches.closeAll());
    var state = new ArrayList<Cost>();
    for (Cost load : loading) {
      long memory = load.memoryBytes();
      for (Measurement each : measurements) {
        memory =
            Math.max(
                memory, each.costs().isEmpty() ? 0 : each.costs().get(state.size()).memoryBytes());
      }
      state.add(new Cost(load.cpuMicros(), memory, load.diskBytes()));
    }
    measurements.addFirst(new Measurement(state, ""));
    return measurements;
  }

  /** Returns whether noise or cold code could be the reason for a flag. */
  private boolean isDoubtful(List<Cost> costs) {
    double limit = CostResult.MAX_RATIO * costs.getFirst().cpuMicros();
    double highest = Math.min(2 * limit, roundNanos / 1e3);
    return costs.stream().anyMatch(cost -> cost.cpuMicros() > limit && cost.cpuMicros() < highest);
  }

  private Cost reload(MeasuredServer server, int size) throws IOException, InterruptedException {
    server.client.clear();
    CpuSample before = server.awaitIdle();
    dimension.load(server.client, size);
    long nanos = server.awaitIdle().workSince(before);
    return new Cost(nanos / 1e3, server.takePeakMemoryBytes(), server.diskBytes());
  }

  /**
   * Runs rounds until the last few are long enough and have little JIT compilation, or until the
   * budget is spent. Returns the median of those last rounds.
   */
  private List<Cost> measure(CostCase measured, int size, boolean isCold, long targetNanos) {
    together(server -> {
      server.client.watches.closeAll();
      measured.setUp().run(server.client);
      server.awaitIdle();
      return server.takePeakMemoryBytes();
    });
    boolean destroys = measured.effect() == Effect.DESTROYS;
    var rounds = new ArrayDeque<List<Sample>>();
    long budget = targetNanos * BUDGET_ROUNDS * (isCold ? 2 : 1);
    int operations = 1;
    int first = 0;
    int warmRounds = 0;
    while (warmRounds < MEASURED_ROUNDS && (budget > 0 || rounds.size() < (isCold ? 2 : 1))) {
      if (destroys) {
        // Clearing costs about as much as loading.
        budget -=
            2_000 * max(together(server -> reload(server, size)), cost -> (long) cost.cpuMicros());
      }
      List<Sample> round = round(measured, first, operations);
      first += operations;
      long nanos = max(round, each -> Math.max(each.cpuNanos, each.wallNanos / WALL_TIME_FACTOR));
      budget -= nanos;
      if (!destroys && rounds.isEmpty() && nanos < targetNanos / 2) {
        operations *= Math.clamp(targetNanos / Math.max(1, nanos), 2, 8);
        continue;
      }
      rounds.addLast(round);
      if (rounds.size() > MEASURED_ROUNDS) {
        rounds.removeFirst();
      }
      boolean isWarm = round.stream().allMatch(each -> each.compilationNanos < each.cpuNanos / 4);
      warmRounds = isWarm ? warmRounds + 1 : 0;
    }
    double divisor = 1e3 * operations;
    return together(server -> {
      int index = servers.indexOf(server);
      long[] nanos =
          rounds.stream().mapToLong(round -> round.get(index).cpuNanos).sorted().toArray();
      long median = nanos[(nanos.length - 1) / 2];
      return new Cost(median / divisor, server.takePeakMemoryBytes(), server.diskBytes());
    });
  }

  /** Runs the operations on one server after the other, and checks that the responses agree. */
  private List<Sample> round(CostCase measured, int first, int operations) {
    Step<Sample> step =
        server -> {
          CpuSample before = server.cpu();
          long start = System.nanoTime();
          long size = 0;
          for (int i = first; i < first + operations; i++) {
            size += measured.operation().run(server.client, i);
          }
          long wallNanos = System.nanoTime() - start;
          CpuSample after = measured.effect() == Effect.READS ? server.cpu() : server.awaitIdle();
          return new Sample(
              after.workSince(before), after.compilationSince(before), wallNanos, size);
        };
    List<Sample> round = servers.stream().map(server -> runStep(server, step)).toList();
    List<Long> sizes = round.stream().map(Sample::responseSize).toList();
    if (sizes.stream().distinct().count() > 1) {
      throw new IllegalStateException("the sizes of the responses differ: " + sizes);
    }
    return round;
  }

  private <T> List<T> together(Step<T> step) {
    return servers.stream()
        .gather(Gatherers.mapConcurrent(servers.size(), server -> runStep(server, step)))
        .toList();
  }

  /**
   * @throws IllegalStateException if the step fails; the message names the server
   */
  private <T> T runStep(MeasuredServer server, Step<T> step) {
    checkInterrupt();
    try {
      return step.run(server);
    } catch (IOException | StatusRuntimeException | IllegalStateException e) {
      throw new IllegalStateException(server.name + ": " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KvCommandException.failed("interrupted", e);
    }
  }

  private void checkInterrupt() {
    if (progress.isInterrupted()) {
      throw KvCommandException.failed("interrupted");
    }
  }

  private static <T> long max(List<T> values, ToLongFunction<T> metric) {
    return values.stream().mapToLong(metric).max().orElseThrow();
  }

  @Override
  public void close() throws IOException {
    for (MeasuredServer server : servers) {
      server.close();
    }
  }
}
