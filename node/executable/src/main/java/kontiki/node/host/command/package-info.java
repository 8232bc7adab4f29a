/** The commands that manage the cluster on this host, and the flags that they share. */
@org.jspecify.annotations.NullMarked
package kontiki.node.host.command;
