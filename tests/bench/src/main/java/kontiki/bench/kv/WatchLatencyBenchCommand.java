package kontiki.bench.kv;

import java.util.SequencedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "watch-latency",
    description = {
      "Benchmark the latency from sending a put to receiving its event, at a steady put rate.",
      "Each watcher's delivery is measured separately.",
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki kv bench watch-latency --put-rate 200",
      "  kontiki kv bench watch-latency --watchers 50 --against 127.0.0.1:12379 --names"
          + " kontiki,etcd",
    })
final class WatchLatencyBenchCommand extends AbstractWatchBenchCommand {
  @Option(
      names = "--watchers",
      paramLabel = "N",
      defaultValue = "10",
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
      defaultValue = "100",
      description = "Puts per second; 0: unlimited, with one put in flight (default: 100).")
  private double rate;

  @Override
  KvBenchWorkload workload() {
    return watchWorkload("watch-latency", watchers, streams, rate);
  }

  @Override
  void addSettings(SequencedMap<String, String> settings) {
    settings(settings, watchers, streams, rate);
  }
}
