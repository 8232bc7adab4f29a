package kontiki.node.host.cluster;

import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Records how this host's member joined an existing etcd cluster.
 *
 * @param members all members at the time of joining, including this one, as {@code
 *     name=https://host:port,...}
 * @param through the etcd endpoint that this host's API server uses while the local member is a
 *     learner and serves no clients; empty once it is a voter
 */
public record JoinedStore(String members, Optional<String> through) {

  JsonObject toJson() {
    JsonObject json = JsonObject.of("members", members);
    through.ifPresent(url -> json.put("through", url));
    return json;
  }

  static JoinedStore of(JsonObject json) {
    return new JoinedStore(
        ClusterSpec.required(json, "members"), Optional.ofNullable(json.string("through")));
  }
}
