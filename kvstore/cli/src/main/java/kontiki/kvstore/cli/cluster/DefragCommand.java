package kontiki.kvstore.cli.cluster;

import java.io.IOException;
import java.nio.file.Path;
import kontiki.kvstore.api.pb.DefragmentRequest;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.cli.KvCommandException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "defrag",
    description = {
      "Defragment the storage to release unused disk space.",
      "Members are defragmented one at a time; an etcd member serves no requests meanwhile.",
      "With --data-dir, defragments the files of a stopped member."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  kontiki kv defrag --cluster", "  kontiki kv defrag --data-dir /var/lib/m1"})
public final class DefragCommand extends PerEndpointCommand {
  @Option(names = "--cluster", description = "Use all cluster members, not only --endpoints.")
  private boolean cluster;

  @Override
  boolean useAllMembers() {
    return cluster;
  }

  @Override
  public void execute() throws IOException {
    Path directory = options().dataDirectory();
    if (offlineStore().isDataDirectory(directory)) {
      offlineStore().defragment(directory);
      return;
    }
    var failed =
        tryEachEndpoint((endpoint, store) -> {
          store.call(MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance());
          print("Finished defragmenting etcd member[" + endpoint + "]\n");
        });
    if (!failed.isEmpty()) {
      throw KvCommandException.failed("failed to defragment " + String.join(", ", failed));
    }
  }
}
