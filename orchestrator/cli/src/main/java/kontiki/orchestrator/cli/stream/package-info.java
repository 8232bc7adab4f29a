/** The {@code exec}, {@code logs}, {@code port-forward} and {@code run} commands. */
@NullMarked
package kontiki.orchestrator.cli.stream;

import org.jspecify.annotations.NullMarked;
