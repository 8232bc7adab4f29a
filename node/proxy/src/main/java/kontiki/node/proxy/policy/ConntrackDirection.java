package kontiki.node.proxy.policy;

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
}
