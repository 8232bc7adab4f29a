package kontiki.bench.api;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.SequencedMap;
import kontiki.bench.ProgressReporter;
import kontiki.orchestrator.client.KubeConfig;
import picocli.CommandLine.Mixin;

/** Base class of benchmark commands: runs a workload, prints the report and sets the exit code. */
abstract class AbstractApiBench extends AbstractLoadCommand {
  @Mixin private ApiBenchOptions bench = new ApiBenchOptions();
  @Mixin BenchObjectOptions objects = new BenchObjectOptions();

  /** Creates the workload from the flags. */
  abstract ApiWorkload workload();

  /** Adds the settings that all workloads share. */
  final void addCommonSettings(SequencedMap<String, String> settings) {
    settings.put("kind", objects.kind.name());
    settings.put("size", Integer.toString(objects.size));
    settings.put("encoding", objects.protobuf ? "protobuf" : "json");
  }

  @Override
  public final Integer call() throws IOException, InterruptedException {
    bench.check();
    ApiWorkload workload = workload();
    KubeConfig config = kubeconfig.load();
    PrintWriter out = spec.commandLine().getOut();
    if (!bench.yes) {
      return writesNotConfirmed(config);
    }
    List<BenchmarkedApiServer> servers = new ArrayList<>();
    try (ProgressReporter progress = newProgressReporter()) {
      servers.add(new BenchmarkedApiServer(bench.names.getFirst(), config, bench.connections));
      if (bench.against != null) {
        KubeConfig other = KubeConfig.load(bench.against);
        servers.add(new BenchmarkedApiServer(bench.names.getLast(), other, bench.connections));
      }
      ApiBenchReport report = new ApiBenchmarkRunner(workload, bench, progress).run(servers);
      progress.begin("");
      out.print(report.text());
      out.flush();
      String problem = report.problem();
      if (!problem.isEmpty()) {
        spec.commandLine().getErr().println("error: " + problem);
      }
      return problem.isEmpty() ? 0 : 1;
    } finally {
      servers.forEach(BenchmarkedApiServer::close);
    }
  }
}
