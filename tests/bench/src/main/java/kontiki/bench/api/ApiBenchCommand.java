package kontiki.bench.api;

import kontiki.base.cli.GroupCommand;
import picocli.CommandLine.Command;

/** {@code kontiki ctl bench}: the parent command of the API server benchmarks. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    description = "Benchmark any Kubernetes API server, or compare two.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      CreateBench.class,
      UpdateBench.class,
      GetBench.class,
      ListBench.class,
      WatchBench.class,
      ApiMixedRequestsBench.class,
      IdleConnectionsBench.class,
      InformerRecoveryBench.class,
      PodStartupBench.class,
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "Benchmark the cluster in the kubeconfig:",
      "  kontiki ctl bench create --clients 64 --yes",
      "  kontiki ctl bench list --kind pod --objects 10000 --yes",
      "  kontiki ctl bench watch --watchers 1000 --rate 100 --yes",
      "  kontiki ctl bench connect --connections 9000 --time 120 --rounds 1 --warm-up 0 --yes",
      "  kontiki ctl bench run --pods 110 --rate 10 --yes",
      "  kontiki ctl bench outage --watchers 1000 --time 60 --yes",
      "Compare two servers, interleaved (A B B A A B ...), with medians and ratios:",
      "  kontiki ctl bench get --against other.kubeconfig --names new,old --yes",
      "It uses a temporary namespace, kontiki-bench-..., and deletes it afterwards.",
      "If the server reports CPU time in /metrics, it is read before and after each round.",
    })
public final class ApiBenchCommand extends GroupCommand {}
