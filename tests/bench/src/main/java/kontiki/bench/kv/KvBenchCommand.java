package kontiki.bench.kv;

import kontiki.base.cli.GroupCommand;
import kontiki.bench.cost.CostBenchCommand;
import kontiki.bench.cost.LargeDataBenchCommand;
import picocli.CommandLine.Command;

/** {@code kontiki kv bench}: groups the benchmark subcommands. */
@Command(
    name = "bench",
    description = "Benchmark an etcd-compatible server, or compare two.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      PutBenchCommand.class,
      RangeBenchCommand.class,
      TxnBenchCommand.class,
      WatchBenchCommand.class,
      WatchLatencyBenchCommand.class,
      LeaseBenchCommand.class,
      CostBenchCommand.class,
      LargeDataBenchCommand.class,
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "Benchmark the server that 'kontiki up' started on this host:",
      "  kontiki kv bench put --clients 64",
      "Compare two servers in interleaved rounds (A B B A A B ...), with medians and ratios:",
      "  kontiki kv bench put --clients 64 --names kontiki,etcd \\",
      "    --endpoints 127.0.0.1:2379 --against 127.0.0.1:12379 \\",
      "    --cacert ca.crt --cert client.crt --key client.key",
      "The keys start with 'kontiki-bench/' and are deleted afterwards.",
    })
public final class KvBenchCommand extends GroupCommand {}
