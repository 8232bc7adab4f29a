package kontiki.kvstore.cli.cluster;

import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.kvstore.cli.KvConnectionConfig;
import kontiki.kvstore.cli.direct.UnaryKvClient;

/** Base class for commands that send a separate request to each endpoint. */
abstract class PerEndpointCommand extends AbstractKvCommand {

  /** Returns whether to use all cluster members instead of only {@code --endpoints}. */
  abstract boolean useAllMembers();

  final void forEachEndpoint(BiConsumer<String, UnaryKvClient> action) {
    var connection = connection();
    for (String endpoint : endpoints(connection)) {
      try (var store = connection.withEndpoints(List.of(endpoint)).open()) {
        action.accept(endpoint, store);
      }
    }
  }

  /** Continues after a failed request, and returns each failed endpoint with its error. */
  final List<String> tryEachEndpoint(BiConsumer<String, UnaryKvClient> action) {
    var failed = new ArrayList<String>();
    forEachEndpoint((endpoint, store) -> {
      try {
        action.accept(endpoint, store);
      } catch (StatusRuntimeException e) {
        failed.add(endpoint + " (" + KvCommandException.statusMessage(e.getStatus()) + ")");
      }
    });
    return failed;
  }

  private List<String> endpoints(KvConnectionConfig connection) {
    if (!useAllMembers()) {
      return options().endpoints();
    }
    try (var store = connection.open()) {
      return MemberCommand.list(store).getMembersList().stream()
          .flatMap(member -> member.getClientURLsList().stream())
          .toList();
    }
  }
}
