/**
 * Validates values from API objects before they reach a command, and reports those that are
 * skipped.
 */
@org.jspecify.annotations.NullMarked
package kontiki.node.proxy.input;
