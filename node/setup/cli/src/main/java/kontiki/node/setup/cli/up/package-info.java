/** The commands up and down. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.up;
