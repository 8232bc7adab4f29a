package kontiki.kvstore.cli;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import kontiki.kvstore.api.pb.DefragmentRequest;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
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
final class DefragCommand extends EachEndpoint {
  @Option(names = "--cluster", description = "Use all cluster members, not only --endpoints.")
  private boolean cluster;

  @Override
  boolean cluster() {
    return cluster;
  }

  @Override
  void ask() throws IOException {
    Path directory = options().dataDirectory();
    if (stopped().isDataDirectory(directory)) {
      stopped().defragment(directory);
      return;
    }
    var failed = new ArrayList<String>();
    each((endpoint, store) -> {
      try {
        store.call(MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance());
        out().line("Finished defragmenting etcd member[" + endpoint + "]");
        out().flush();
      } catch (StatusRuntimeException e) {
        failed.add(endpoint + " (" + KvFailure.text(e.getStatus()) + ")");
      }
    });
    if (!failed.isEmpty()) {
      throw new KvFailure(
          KvFailure.Exit.ERROR, "failed to defragment " + String.join(", ", failed));
    }
  }
}
