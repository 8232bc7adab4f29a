/** The command monitoring. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.monitoring;
