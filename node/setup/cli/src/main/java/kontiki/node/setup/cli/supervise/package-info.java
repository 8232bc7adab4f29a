/** The command that runs the supervisor. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.supervise;
