/** Restores a cluster, a node or a namespace from a backup. */
@org.jspecify.annotations.NullMarked
package kontiki.node.host.backup.restore;
