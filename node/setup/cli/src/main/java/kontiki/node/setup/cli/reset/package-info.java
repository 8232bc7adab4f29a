/** The command reset. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.reset;
