/** Handles the flags of Kubernetes' components that are not options of Kontiki's commands. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.componentflags;
