package kontiki.node.gateway.gatewayapi;

import kontiki.orchestrator.client.Store;

/** A reference to another object, with the defaults filled in. */
record GatewayApiObjectRef(String group, String kind, String namespace, String name) {

  /** Reads a reference, which defaults to the core group and to {@code namespace}. */
  static GatewayApiObjectRef read(
      GatewayApiFieldReader reference, String defaultKind, String namespace) {
    return new GatewayApiObjectRef(
        reference.text("group", ""),
        reference.text("kind", defaultKind),
        reference.text("namespace", namespace),
        reference.requiredText("name"));
  }

  boolean isCore(String expectedKind) {
    return group.isEmpty() && kind.equals(expectedKind);
  }

  /** Returns {@code namespace/name}. */
  String key() {
    return Store.key(namespace, name);
  }

  @Override
  public String toString() {
    return kind + (group.isEmpty() ? "" : "." + group) + " " + key();
  }
}
