/** Pure checkers that report a recorded history as valid only if it has enough evidence. */
@org.jspecify.annotations.NullMarked
package kontiki.chaos.checker;
