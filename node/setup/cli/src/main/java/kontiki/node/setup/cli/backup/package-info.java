/** The command backup. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.backup;
