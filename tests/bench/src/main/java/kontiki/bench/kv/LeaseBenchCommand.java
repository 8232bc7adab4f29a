package kontiki.bench.kv;

import java.util.Optional;
import java.util.SequencedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "lease",
    description = "Benchmark leases. One operation is a grant, a keep-alive and a revoke.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki kv bench lease --clients 64",
      "  kontiki kv bench lease --clients 64 --against 127.0.0.1:12379 --names kontiki,etcd",
    })
final class LeaseBenchCommand extends AbstractBenchCommand {
  @Mixin private ClientLoadOptions clients = new ClientLoadOptions();

  @Override
  KvBenchWorkload workload() {
    return new KvRequestWorkload(
        "lease", clients.load(), LeaseBenchOperation::new, Optional.empty(), Optional.empty());
  }

  @Override
  void addSettings(SequencedMap<String, String> settings) {
    clients.addSettings(settings);
  }
}
