package kontiki.node.setup.spec;

/** A node on this host. Its name is also the name of its network namespace, if it has one. */
public record LocalNode(String name, String address) {}
