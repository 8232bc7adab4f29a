/** Reads and prints events. */
@NullMarked
package kontiki.orchestrator.cli.events;

import org.jspecify.annotations.NullMarked;
