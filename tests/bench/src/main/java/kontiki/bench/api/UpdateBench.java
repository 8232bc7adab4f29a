package kontiki.bench.api;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "update",
    description = "Update objects, round-robin.",
    footerHeading = "%nExample:%n",
    footer = "  kontiki ctl bench update --clients 64 --objects 10000 --yes")
final class UpdateBench extends AbstractRequestBench {
  @Mixin private PreloadOption loaded = new PreloadOption();

  @Override
  ApiWorkload workload() {
    int count = loaded.count();
    return workload(
        "update",
        count,
        loaded.settings(),
        (requests, client, number) ->
            requests.update(client, number % count, Long.toString(System.nanoTime())));
  }
}
