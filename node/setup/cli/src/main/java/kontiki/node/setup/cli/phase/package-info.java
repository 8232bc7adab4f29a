/** The named phases of init, join, reset and upgrade, and the flags that select them. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.phase;
