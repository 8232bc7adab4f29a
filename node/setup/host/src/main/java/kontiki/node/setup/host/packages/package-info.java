/** Finds and installs the distribution's packages. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.host.packages;
