/** The command upgrade. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.upgrade;
