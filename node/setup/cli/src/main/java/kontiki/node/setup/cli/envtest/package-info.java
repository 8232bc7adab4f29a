/** The command envtest. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.envtest;
