/** Restores a cluster, a node or a namespace from a backup. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.maintenance.backup.restore;
