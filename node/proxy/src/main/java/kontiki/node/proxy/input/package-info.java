/** Validates values from API objects before they reach a command, and reports skipped ones. */
@org.jspecify.annotations.NullMarked
package kontiki.node.proxy.input;
