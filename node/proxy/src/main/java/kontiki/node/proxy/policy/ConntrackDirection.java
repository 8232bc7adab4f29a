package kontiki.node.proxy.policy;

import kontiki.orchestrator.objects.network.PolicyDirection;

/**
 * The direction of a packet within its connection, which determines the fields that hold the client
 * and the server.
 */
enum ConntrackDirection {
  ORIGINAL("", "saddr", "daddr", "dport"),
  REPLY("-reply", "daddr", "saddr", "sport");

  final String suffix;
  final String client;
  final String server;
  final String port;

  ConntrackDirection(String suffix, String client, String server, String port) {
    this.suffix = suffix;
    this.client = client;
    this.server = server;
    this.port = port;
  }

  /** Returns the packet's address field that holds the pod that a policy selects. */
  String podField(PolicyDirection direction) {
    return direction == PolicyDirection.INGRESS ? server : client;
  }

  /** Returns the packet's address field that holds the peer. */
  String peerField(PolicyDirection direction) {
    return direction == PolicyDirection.INGRESS ? client : server;
  }
}
