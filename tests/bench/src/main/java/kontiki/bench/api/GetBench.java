package kontiki.bench.api;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "get",
    description = "Get single objects, round-robin.",
    footerHeading = "%nExample:%n",
    footer = "  kontiki ctl bench get --clients 64 --protobuf --yes")
final class GetBench extends AbstractRequestBench {
  @Mixin private PreloadOption loaded = new PreloadOption();

  @Override
  ApiWorkload workload() {
    int count = loaded.count();
    return workload(
        "get",
        count,
        loaded.settings(),
        (requests, client, number) -> requests.get(client, number % count));
  }
}
