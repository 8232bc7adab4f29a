package kontiki.node.setup.spec;

import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Records how this host's member joined an existing etcd cluster.
 *
 * @param initialCluster all members at the time of joining, including this one, as {@code
 *     name=https://host:port,...}
 * @param voterEndpoint the etcd endpoint that this host's API server uses while the local member is
 *     a learner and serves no clients; empty once it is a voter
 */
public record EtcdJoinState(String initialCluster, Optional<String> voterEndpoint) {

  JsonObject toJson() {
    JsonObject json = JsonObject.of("members", initialCluster);
    voterEndpoint.ifPresent(url -> json.put("through", url));
    return json;
  }

  static EtcdJoinState of(JsonObject json) {
    return new EtcdJoinState(
        ClusterSpec.required(json, "members"), Optional.ofNullable(json.string("through")));
  }
}
