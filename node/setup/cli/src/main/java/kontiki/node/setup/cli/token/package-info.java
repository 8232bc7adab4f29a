/** The command token. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.token;
