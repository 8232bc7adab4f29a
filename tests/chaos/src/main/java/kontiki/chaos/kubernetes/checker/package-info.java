/** Checkers for the guarantees of a full cluster. They are pure functions of a recorded history. */
@org.jspecify.annotations.NullMarked
package kontiki.chaos.kubernetes.checker;
