/** The command ctl reach. It follows a connection through the gateway's and the proxy's rules. */
@org.jspecify.annotations.NullMarked
package kontiki.node.reach;
