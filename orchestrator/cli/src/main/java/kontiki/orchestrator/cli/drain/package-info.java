/** The commands {@code cordon}, {@code uncordon} and {@code drain}. */
@NullMarked
package kontiki.orchestrator.cli.drain;

import org.jspecify.annotations.NullMarked;
