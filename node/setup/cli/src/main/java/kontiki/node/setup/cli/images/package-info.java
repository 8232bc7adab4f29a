/** The commands image and registry. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.images;
