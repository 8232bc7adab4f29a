/** The userspace proxy mode, in which this process forwards each connection itself. */
@org.jspecify.annotations.NullMarked
package kontiki.node.proxy.relay;
