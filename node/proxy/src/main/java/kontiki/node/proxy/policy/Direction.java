package kontiki.node.proxy.policy;

/** The direction of a NetworkPolicy rule: ingress or egress. */
enum Direction {
  INGRESS("ingress"),
  EGRESS("egress");

  /** The name prefix of this direction's chains and maps. */
  final String word;

  Direction(String word) {
    this.word = word;
  }

  /** Returns the packet's address field that holds the selected pod. */
  String pod(Flow flow) {
    return this == INGRESS ? flow.server : flow.client;
  }

  /** Returns the packet's address field that holds the peer. */
  String peer(Flow flow) {
    return this == INGRESS ? flow.client : flow.server;
  }
}
