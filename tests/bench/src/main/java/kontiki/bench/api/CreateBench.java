package kontiki.bench.api;

import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;

@Command(
    name = "create",
    description = "Create objects, and keep them until the benchmark finishes.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki ctl bench create --clients 64 --yes",
      "  kontiki ctl bench create --kind pod --protobuf --total 5000 --yes",
    })
final class CreateBench extends AbstractRequestBench {
  @Override
  ApiWorkload workload() {
    AtomicLong created = new AtomicLong();
    return workload(
        "create",
        0,
        new LinkedHashMap<>(),
        (requests, client, number) ->
            requests.create(client, "made-" + created.getAndIncrement(), number));
  }
}
