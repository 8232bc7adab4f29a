/** The command config. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.config;
