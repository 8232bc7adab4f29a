/** The options that several commands have. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.options;
