/**
 * Checkers for recorded histories. They are pure, and report a history as valid only if it contains
 * enough evidence.
 */
@org.jspecify.annotations.NullMarked
package kontiki.chaos.checker;
