package kontiki.node.proxy.packets;

import kontiki.node.proxy.ProxyMode;

/** Runs the Service contract in userspace mode. */
class UserspacePacketTest extends ServiceProxyContract {
  UserspacePacketTest() {
    super(ProxyMode.USERSPACE);
  }
}
