/** The commands status and doctor. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.status;
