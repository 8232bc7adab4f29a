/** The command secrets. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.secrets;
