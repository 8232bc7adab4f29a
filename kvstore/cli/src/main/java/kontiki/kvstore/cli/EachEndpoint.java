package kontiki.kvstore.cli;

import java.util.List;
import java.util.function.BiConsumer;

/** Base class for commands that send a separate request to each endpoint. */
abstract class EachEndpoint extends StoreCommand {

  /** Returns whether to use all cluster members instead of only {@code --endpoints}. */
  abstract boolean cluster();

  final void each(BiConsumer<String, Store> question) {
    var connection = options().connection();
    for (String endpoint : endpoints(connection)) {
      try (var store = connection.to(List.of(endpoint)).open()) {
        question.accept(endpoint, store);
      }
    }
  }

  private List<String> endpoints(Connection connection) {
    if (!cluster()) {
      return options().endpoints();
    }
    try (var store = connection.open()) {
      return MemberCommand.list(store).getMembersList().stream()
          .flatMap(member -> member.getClientURLsList().stream())
          .toList();
    }
  }
}
