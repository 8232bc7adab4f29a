package kontiki.bench.kv;

import picocli.CommandLine.Command;

@Command(
    name = "put",
    description = "Benchmark puts.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki kv bench put --clients 64",
      "  kontiki kv bench put --clients 64 --endpoints 127.0.0.1:2379 \\",
      "    --cacert ca.crt --cert client.crt --key client.key \\",
      "    --against 127.0.0.1:12379 --names kontiki,etcd",
    })
final class PutBenchCommand extends AbstractKeyBenchCommand {
  @Override
  KvBenchWorkload workload() {
    var space = space();
    var values = values();
    return workload(
        "put", space, (target, client) -> new PutBenchOperation(target, client, space, values));
  }
}
