/** The {@code rollout}, {@code history} and {@code undo} commands. */
@NullMarked
package kontiki.orchestrator.cli.history;

import org.jspecify.annotations.NullMarked;
