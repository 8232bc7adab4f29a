/**
 * The commands that change a part of an existing object, such as {@code edit} and {@code label}.
 */
@NullMarked
package kontiki.orchestrator.cli.modify;

import org.jspecify.annotations.NullMarked;
