/** Finds the problems in a snapshot of a cluster. Pure: no I/O, no clock and no output format. */
@NullMarked
package kontiki.orchestrator.cli.problems.checks;

import org.jspecify.annotations.NullMarked;
