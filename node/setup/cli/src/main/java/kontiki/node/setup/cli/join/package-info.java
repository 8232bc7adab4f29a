/** The command join. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.join;
