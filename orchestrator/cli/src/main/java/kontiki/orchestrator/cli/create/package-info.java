/** The {@code create} and {@code expose} commands. */
@NullMarked
package kontiki.orchestrator.cli.create;

import org.jspecify.annotations.NullMarked;
