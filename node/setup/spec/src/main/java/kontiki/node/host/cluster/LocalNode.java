package kontiki.node.host.cluster;

/** A node on this host. Its name is also the name of its network namespace, if it has one. */
public record LocalNode(String name, String address) {}
