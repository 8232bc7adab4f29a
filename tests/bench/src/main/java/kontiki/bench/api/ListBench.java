package kontiki.bench.api;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "list",
    description = "List all objects in the namespace in one request.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki ctl bench list --kind pod --objects 10000 --clients 1 --yes",
      "  kontiki ctl bench list --objects 10000 --gzip --cached --yes",
    })
final class ListBench extends AbstractRequestBench {
  @Mixin private PreloadOption loaded = new PreloadOption();

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "0",
      description = "List only the first N objects (default: ${DEFAULT-VALUE}, meaning all).")
  private int limit;

  @Option(names = "--gzip", description = "Request a compressed response, as kubectl does.")
  private boolean gzip;

  @Option(
      names = "--cached",
      description = "List with resourceVersion=0, which allows stale data, as informers do.")
  private boolean cached;

  @Override
  ApiWorkload workload() {
    ApiBenchOptions.check("--limit", limit, 0, MAX_OBJECTS);
    int count = loaded.count();
    var settings = loaded.settings();
    settings.put("limit", Integer.toString(limit));
    settings.put("gzip", Boolean.toString(gzip));
    settings.put("cached", Boolean.toString(cached));
    String query = "limit=" + limit + (cached ? "&resourceVersion=0" : "");
    return workload(
        "list", count, settings, (requests, client, _) -> requests.list(client, query, gzip));
  }
}
