/** What the commands that manage a cluster share. Each command has a subpackage. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli;
