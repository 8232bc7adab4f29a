/** The commands ctl reach and ctl check-ingress, which run the gateway's and the proxy's rules. */
@org.jspecify.annotations.NullMarked
package kontiki.node.reach;
