/** Backup and restore of a whole cluster, using one encrypted file. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.maintenance.backup;
