/** The {@code problems} command: reads a snapshot for the checks and prints their results. */
@NullMarked
package kontiki.orchestrator.cli.problems;

import org.jspecify.annotations.NullMarked;
