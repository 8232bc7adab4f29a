/** The command init. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.init;
