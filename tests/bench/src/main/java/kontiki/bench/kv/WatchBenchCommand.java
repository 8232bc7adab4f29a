package kontiki.bench.kv;

import java.util.SequencedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "watch",
    description = {
      "Benchmark event delivery from one writer to many watchers, counting delivered events.",
      "Verifies that each watcher receives every event exactly once and in order.",
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki kv bench watch --watchers 1000 --streams 10",
      "  kontiki kv bench watch --watchers 1000 --against 127.0.0.1:12379 --names kontiki,etcd",
    })
final class WatchBenchCommand extends AbstractWatchBenchCommand {
  @Option(
      names = "--watchers",
      paramLabel = "N",
      defaultValue = "100",
      description = "Number of watchers (default: ${DEFAULT-VALUE}).")
  private int watchers;

  @Option(
      names = "--streams",
      paramLabel = "N",
      defaultValue = "10",
      description = "Number of streams that the watchers share (default: ${DEFAULT-VALUE}).")
  private int streams;

  @Option(
      names = "--put-rate",
      paramLabel = "N",
      defaultValue = "0",
      description = "Puts per second (default: 0, unlimited, with one put in flight).")
  private double rate;

  @Override
  KvBenchWorkload workload() {
    return watchWorkload("watch", watchers, streams, rate);
  }

  @Override
  void addSettings(SequencedMap<String, String> settings) {
    settings(settings, watchers, streams, rate);
  }
}
